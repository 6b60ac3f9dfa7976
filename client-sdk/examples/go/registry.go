// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"sync"
	"time"

	pb "example.com/greeter/target/roster/v1"
)

// The request_id of each kind of request. Subscriptions count up from the last.
const (
	helloID = iota + 1
	registerID
	deregisterID
	completeID
	firstSubscribeID
)

// Registry is the Connect stream, which registers one instance and follows some services.
type Registry struct {
	Lists        map[string]*InstanceList
	client       *Client
	service      *pb.ServiceRef
	instance     *pb.Instance
	deregistered chan struct{}
	closed       chan struct{}

	mutex                              sync.Mutex // guards the following fields, and sending
	stream                             pb.Registry_ConnectClient
	session                            []byte
	subscriptions                      uint64
	isRegistered, isLeaving, isClosing bool
}

func NewRegistry(client *Client, service string, instance *pb.Instance, calledServices ...string) *Registry {
	r := &Registry{client: client, service: &pb.ServiceRef{Name: service}, instance: instance}
	r.Lists, r.deregistered, r.closed = map[string]*InstanceList{}, make(chan struct{}, 1), make(chan struct{})
	for _, name := range calledServices {
		r.Lists[name] = &InstanceList{}
	}
	return r
}

func (r *Registry) Run() error {
	defer close(r.closed)
	return r.client.keepConnected(r.connect)
}

// Deregister returns when the subscribers have the new list.
func (r *Registry) Deregister() error {
	r.mutex.Lock()
	r.isLeaving = true
	if r.stream != nil {
		r.sendRegistration()
	}
	r.mutex.Unlock()
	return await(r.deregistered, "the deregistration")
}

// Close ends the stream normally, so that no provider waits for this subscriber to return.
func (r *Registry) Close() error {
	r.mutex.Lock()
	r.isClosing = true
	stream := r.stream
	r.mutex.Unlock()
	if stream == nil {
		return nil
	}
	stream.CloseSend()
	return await(r.closed, "the end of the stream")
}

func await(done chan struct{}, what string) error {
	select {
	case <-done:
		return nil
	case <-time.After(timeout):
		return errors.New("no server has confirmed " + what)
	}
}

func (r *Registry) connect(ctx context.Context, to *connection) error {
	stream, err := pb.NewRegistryClient(to).Connect(ctx)
	if err != nil {
		return err
	}
	// If sending fails, Recv returns the reason.
	stream.Send(&pb.ClientMessage{RequestId: helloID, Body: &pb.ClientMessage_Hello{Hello: &pb.Hello{
		ClientKind: pb.ClientKind_CLIENT_KIND_CONNECTION, GracePeriodMs: 5_000, SendsReceipts: true,
		App: r.client.app, Process: r.client.process, Session: r.session, WasConnected: r.session != nil,
	}}})
	parts := map[string]*pb.Snapshot{}
	for {
		message, err := stream.Recv()
		if err == nil {
			err = r.onMessage(stream, message, parts)
		}
		if err != nil {
			time.Sleep(time.Duration(message.GetReply().GetRetryAfterMs()) * time.Millisecond)
			return r.onEnd(err)
		}
	}
}

func (r *Registry) onEnd(err error) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.stream = nil
	if r.isClosing {
		return nil
	}
	return err
}

func (r *Registry) onMessage(stream pb.Registry_ConnectClient, message *pb.ServerMessage, parts map[string]*pb.Snapshot) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.isClosing {
		return nil
	}
	switch body := message.Body.(type) {
	case *pb.ServerMessage_Welcome:
		log.Print("connected as ", body.Welcome.ClientId)
		r.stream, r.session = stream, body.Welcome.Session
		r.sendRegistration()
		complete := &pb.ClientMessage_RegistrationsComplete{RegistrationsComplete: &pb.RegistrationsComplete{}}
		stream.Send(&pb.ClientMessage{RequestId: completeID, Body: complete})
		for name, list := range r.Lists {
			r.subscribe(name, list.have)
		}
	case *pb.ServerMessage_Reply:
		return r.onReply(body.Reply)
	case *pb.ServerMessage_Snapshot:
		r.onSnapshot(body.Snapshot, parts)
	case *pb.ServerMessage_Diff:
		if name := body.Diff.Service.Name; !r.Lists[name].apply(body.Diff) {
			log.Print("a diff does not fit the list of ", name)
			r.subscribe(name, nil)
		}
	case *pb.ServerMessage_ReceiptRequest:
		receipt := &pb.Receipt{Number: body.ReceiptRequest.Number}
		stream.Send(&pb.ClientMessage{Body: &pb.ClientMessage_Receipt{Receipt: receipt}})
	case *pb.ServerMessage_GoAway:
		return errors.New(body.GoAway.Message)
	}
	return nil
}

func (r *Registry) sendRegistration() {
	if r.isLeaving {
		key := &pb.InstanceKey{Ip: r.instance.Ip, Port: r.instance.Port, Cluster: r.instance.Cluster}
		request := &pb.Deregister{Service: r.service, Instances: []*pb.InstanceKey{key}}
		r.stream.Send(&pb.ClientMessage{RequestId: deregisterID, Body: &pb.ClientMessage_Deregister{Deregister: request}})
	} else {
		request := &pb.Register{Service: r.service, Instances: []*pb.Instance{r.instance}, Repeated: r.isRegistered}
		r.stream.Send(&pb.ClientMessage{RequestId: registerID, Body: &pb.ClientMessage_Register{Register: request}})
	}
}

func (r *Registry) subscribe(name string, have *pb.Have) {
	request := &pb.ClientMessage_Subscribe{Subscribe: &pb.Subscribe{Service: &pb.ServiceRef{Name: name}, Have: have}}
	r.stream.Send(&pb.ClientMessage{RequestId: firstSubscribeID + r.subscriptions, Body: request})
	r.subscriptions++
}

func (r *Registry) onReply(reply *pb.Reply) error {
	switch {
	case reply.RequestId == deregisterID && (reply.Code == pb.Reply_CODE_OK || reply.Code == pb.Reply_CODE_NOT_FOUND):
		if reply.Unconfirmed {
			log.Print("deregistered, but unconfirmed")
		} else {
			log.Print("deregistered, and all subscribers know it")
		}
		select {
		case r.deregistered <- struct{}{}:
		default:
		}
	case reply.Code != pb.Reply_CODE_OK:
		return fmt.Errorf("a request was rejected: %s", reply.Message)
	case reply.RequestId == registerID:
		log.Printf("registered %s:%d", r.instance.Ip, r.instance.Port)
		r.isRegistered = true
	}
	return nil
}

func (r *Registry) onSnapshot(snapshot *pb.Snapshot, parts map[string]*pb.Snapshot) {
	name := snapshot.Service.Name
	if earlier := parts[name]; earlier != nil && earlier.Revision == snapshot.Revision {
		snapshot.Instances = append(earlier.Instances, snapshot.Instances...)
	}
	parts[name] = snapshot
	if !snapshot.More {
		delete(parts, name)
		r.Lists[name].replace(snapshot)
	}
}
