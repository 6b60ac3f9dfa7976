// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A program with the Nacos client for Go. ClientProgram.java describes its arguments and commands.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const group = "DEFAULT_GROUP"

// The garbage collector closes a listener that has no reference.
var listeners []net.Listener

func main() {
	var servers []serverConfig
	for address := range strings.SplitSeq(os.Args[1], ",") {
		host, port, _ := strings.Cut(address, ":")
		servers = append(servers, serverConfig{IpAddr: host, Port: number(port)})
	}
	home := os.Getenv("HOME")
	settings := clientParam{ServerConfigs: servers, ClientConfig: &clientConfig{
		Username: os.Args[2], Password: os.Args[3], CacheDir: home + "/cache", LogDir: home + "/log", TimeoutMs: 30_000,
	}}
	naming, configs := must(newNamingClient(settings)), must(newConfigClient(settings))

	// Each takes a name and up to two values.
	commands := map[string]func(name, value, weight string) (string, error){
		"open": func(port, _, _ string) (string, error) {
			listener, err := net.Listen("tcp", "127.0.0.1:"+port)
			listeners = append(listeners, listener)
			return "", err
		},
		"register": func(service, port, weight string) (string, error) {
			return accepted(naming.RegisterInstance(registerParam{ServiceName: service, Ip: "127.0.0.1", Port: number(port),
				Weight: float64(number(weight)), Enable: true, Healthy: true, Ephemeral: true}))
		},
		"deregister": func(service, port, _ string) (string, error) {
			return accepted(naming.DeregisterInstance(deregisterParam{ServiceName: service, Ip: "127.0.0.1", Port: number(port),
				Ephemeral: true}))
		},
		"subscribe": func(service, mode, _ string) (string, error) {
			var wasCalled atomic.Bool
			return "", naming.Subscribe(&subscribeParam{ServiceName: service, SubscribeCallback: func(list []received, _ error) {
				if mode == "slowly" && !wasCalled.Swap(true) {
					time.Sleep(10 * time.Millisecond)
				}
				fmt.Printf("received %s=%s\n", service, text(list, func(each received) (uint64, float64) { return each.Port, each.Weight }))
			}})
		},
		"list": func(service, _, _ string) (string, error) {
			list, err := naming.SelectAllInstances(selectParam{ServiceName: service})
			return text(list, func(each instance) (uint64, float64) { return each.Port, each.Weight }), err
		},
		"get": func(id, _, _ string) (string, error) {
			content, err := configs.GetConfig(configParam{DataId: id, Group: group})
			if err != nil && err.Error() == "config data not exist" {
				return "", nil // Only 2.2 takes this for an error.
			}
			return content, err
		},
		"publish": func(id, content, _ string) (string, error) {
			return accepted(configs.PublishConfig(configParam{DataId: id, Group: group, Content: content}))
		},
		"listen": func(id, _, _ string) (string, error) {
			return "", configs.ListenConfig(configParam{DataId: id, Group: group, OnChange: func(_, _, _, content string) {
				fmt.Printf("received %s=%s\n", id, content)
			}})
		},
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		words := append(strings.Fields(input.Text()), "", "")
		if result, err := commands[words[0]](words[1], words[2], words[3]); err != nil {
			fmt.Printf("failed %s: %v\n", input.Text(), err)
		} else {
			fmt.Printf("done %s=%s\n", input.Text(), result)
		}
	}
}

func text[T any](list []T, values func(T) (port uint64, weight float64)) string {
	var texts []string
	for _, each := range list {
		port, weight := values(each)
		texts = append(texts, fmt.Sprintf("%d*%.0f", port, weight))
	}
	slices.Sort(texts)
	return strings.Join(texts, ",")
}

// The client reports a refusal without an error.
func accepted(isAccepted bool, err error) (string, error) {
	if err == nil && !isAccepted {
		err = errors.New("refused")
	}
	return "", err
}

func number(text string) uint64 {
	return must(strconv.ParseUint(text, 10, 16))
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
