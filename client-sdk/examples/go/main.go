// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Greeter provides the service of that name, and calls its instances without retries.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
	"unicode/utf8"

	pb "example.com/greeter/target/roster/v1"
)

var greeting atomic.Value

func main() {
	stop, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	servers := strings.Split(strings.ReplaceAll(cmp.Or(os.Getenv("ROSTER_SERVER"), "127.0.0.1:8848"), " ", ""), ",")
	client := NewClient("greeter", servers, os.Getenv("ROSTER_USER"), os.Getenv("ROSTER_PASSWORD"))
	greeting.Store("Hello")
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	go greet(listener)

	instance := &pb.Instance{Ip: "127.0.0.1", Port: int32(listener.Addr().(*net.TCPAddr).Port)}
	registry := NewRegistry(client, "greeter", instance, "greeter")
	watch := &ConfigWatch{Client: client, DataID: "greeting.txt", Apply: configure}
	go runOrExit(registry.Run)
	go runOrExit(watch.Run)
	go callSteadily(registry.Lists["greeter"])

	<-stop.Done()
	err = registry.Deregister()
	time.Sleep(time.Second) // A consumer may have chosen this instance just before.
	if err = errors.Join(err, registry.Close(), watch.Leave()); err != nil {
		log.Print("the shutdown is incomplete: ", err)
	}
}

func runOrExit(run func() error) {
	if err := run(); err != nil {
		log.Fatal("cannot log in: ", err)
	}
}

func configure(content string) error {
	text := strings.TrimSpace(cmp.Or(content, "Hello"))
	if length := utf8.RuneCountInString(text); length > 40 {
		return fmt.Errorf("the greeting has %d characters (expected: at most 40)", length)
	}
	greeting.Store(text)
	return nil
}

func greet(listener net.Listener) {
	for {
		caller, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		fmt.Fprint(caller, greeting.Load())
		caller.Close()
	}
}

func callSteadily(greeters *InstanceList) {
	for {
		counts := map[string]int{}
		for range 50 {
			time.Sleep(20 * time.Millisecond)
			if instance := greeters.Choose(); instance != nil {
				address := net.JoinHostPort(instance.Ip, fmt.Sprint(instance.Port))
				if response, err := callGreeter(address); err != nil {
					log.Printf("a call of %s failed: %v", address, err)
				} else {
					counts[fmt.Sprintf("%s said %s", address, response)]++
				}
			}
		}
		var lines []string
		for _, text := range slices.Sorted(maps.Keys(counts)) {
			lines = append(lines, fmt.Sprintf("%s (%d)", text, counts[text]))
		}
		log.Print(cmp.Or(strings.Join(lines, ", "), "no responses"))
	}
}

func callGreeter(address string) ([]byte, error) {
	provider, err := net.DialTimeout("tcp", address, timeout)
	if err != nil {
		return nil, err
	}
	defer provider.Close()
	provider.SetDeadline(time.Now().Add(timeout))
	return io.ReadAll(io.LimitReader(provider, 1_000))
}
