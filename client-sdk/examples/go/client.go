// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/rand"
	"log"
	random "math/rand/v2"
	"sync"
	"time"

	pb "example.com/greeter/target/roster/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

const timeout = 10 * time.Second

// Client is what the streams of one process share. The manual's page "Write a client" explains the protocol.
type Client struct {
	app, process string
	servers      []string
	login        *pb.LoginRequest
}

func NewClient(app string, servers []string, user, password string) *Client {
	return &Client{app, rand.Text(), servers, &pb.LoginRequest{User: user, Password: password}}
}

// keepConnected runs the work at one server after the other. It ends when the work does, or if the credentials are wrong.
func (c *Client) keepConnected(work func(context.Context, *connection) error) error {
	pause, hasLoggedIn := time.Duration(0), false
	for attempt := 0; ; attempt++ {
		server, start := c.servers[attempt%len(c.servers)], time.Now()
		channel, err := grpc.NewClient(server,
			grpc.WithTransportCredentials(insecure.NewCredentials()),
			grpc.WithConnectParams(grpc.ConnectParams{MinConnectTimeout: 3 * time.Second}),
			grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 2 * time.Second}),
			grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(16<<20))) // A configuration has up to 10 MiB.
		if err != nil {
			return err
		}
		to := &connection{ClientConn: channel, login: c.login}
		ctx, err := to.authorize(context.Background())
		if err == nil {
			hasLoggedIn = c.login.User != ""
			err = work(ctx, to)
		}
		// This cancels the stream, so the instances stay for the grace period.
		channel.Close()
		if err == nil || status.Code(err) == codes.Unauthenticated && !hasLoggedIn {
			return err
		}
		log.Printf("%s: %v", server, err)
		if time.Since(start) > timeout {
			pause = 0
		}
		pause = min(2*pause+100*time.Millisecond, 2*time.Second)
		time.Sleep(pause/2 + random.N(pause/2))
	}
}

// connection is a channel to one server, and the login there.
type connection struct {
	*grpc.ClientConn
	login   *pb.LoginRequest
	mutex   sync.Mutex
	token   string
	renewAt time.Time
}

// authorize returns the context for a call.
func (c *connection) authorize(ctx context.Context) (context.Context, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.login.User != "" && time.Now().After(c.renewAt) {
		limited, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		response, err := pb.NewAuthClient(c).Login(limited, c.login)
		if err != nil {
			return nil, err
		}
		c.token = response.AccessToken
		c.renewAt = time.Now().Add(time.Duration(response.ExpiresInMs/2) * time.Millisecond)
	}
	if c.token == "" {
		return ctx, nil
	}
	return metadata.NewOutgoingContext(ctx, metadata.Pairs("authorization", "Bearer "+c.token)), nil
}

// call makes a unary call with a valid token and a timeout.
func call[Request, Response any](
	to *connection, method func(context.Context, Request, ...grpc.CallOption) (*Response, error), request Request,
) (*Response, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	ctx, err := to.authorize(ctx)
	if err != nil {
		return nil, err
	}
	return method(ctx, request)
}
