// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A program that finds services with the xDS client of grpc-go. Its argument is the gRPC address of the registry. For each
// line with the name of a service it calls an instance, and prints the port that has answered.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	health "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/xds"
)

const bootstrap = `{"node": {"id": "go"},
	"xds_servers": [{"server_uri": %q, "channel_creds": [{"type": "insecure"}], "server_features": ["xds_v3"]}]}`

func main() {
	resolver, err := xds.NewXDSResolverWithConfigForTesting(fmt.Appendf(nil, bootstrap, os.Args[1]))
	if err != nil {
		log.Fatal(err)
	}
	channels := map[string]*grpc.ClientConn{}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		service := input.Text()
		if channels[service] == nil {
			channels[service], err = grpc.NewClient("xds:///"+service, grpc.WithResolvers(resolver),
				grpc.WithTransportCredentials(insecure.NewCredentials()))
			if err != nil {
				log.Fatal(err)
			}
		}
		var called peer.Peer
		limit, cancel := context.WithTimeout(context.Background(), time.Minute)
		_, err := health.NewHealthClient(channels[service]).Check(limit, &health.HealthCheckRequest{}, grpc.Peer(&called))
		cancel()
		if err != nil {
			fmt.Printf("failed %s: %v\n", service, err)
		} else {
			fmt.Printf("done %s=%d\n", service, called.Addr.(*net.TCPAddr).Port)
		}
	}
}
