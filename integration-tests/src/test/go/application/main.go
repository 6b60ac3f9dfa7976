// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// An application of the reference deployment, with the Nacos client for Go.
// ApplicationProgram.java describes its arguments, commands and output, and ApplicationProcess.java its variables.
package main

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	_ "unsafe"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/naming_client"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/model"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

const (
	callInterval = 250 * time.Millisecond
	timeout      = 30 * time.Second
)

var (
	services   = strings.Split(cmp.Or(os.Getenv("APP_SERVICES"), "orders,billing"), ",")
	config     = cmp.Or(os.Getenv("APP_CONFIG"), "shop.properties")
	weight     = must(strconv.ParseFloat(cmp.Or(os.Getenv("APP_WEIGHT"), "10"), 64))
	httpClient = http.Client{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}}
)

// The address that the client reports as its own. It finds none on loopback, and has no setting for it.
//
//go:linkname localIP github.com/nacos-group/nacos-sdk-go/v2/util.localIP
var localIP string

func main() {
	registry, namespace, password := os.Args[1], os.Args[2], os.Args[3]
	name, service, zone, address := os.Args[4], os.Args[5], os.Args[6], os.Args[7]
	var rounds, served atomic.Int64
	localIP, _ = split(address)

	listener := must(net.Listen("tcp", address))
	go func() {
		log.Fatal(http.Serve(listener, http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) {
			served.Add(1)
			fmt.Fprint(response, namespace+"/"+service)
		})))
	}()

	registryIP, registryPort := split(registry)
	home := os.Getenv("HOME")
	settings := vo.NacosClientParam{
		ServerConfigs: []constant.ServerConfig{{IpAddr: registryIP, Port: registryPort}},
		ClientConfig: &constant.ClientConfig{
			NamespaceId: namespace, Username: cmp.Or(os.Getenv("APP_USER"), namespace), Password: password, AppName: name,
			CacheDir: home + "/cache", LogDir: home + "/log",
			TimeoutMs: uint64(timeout.Milliseconds()), UpdateCacheWhenEmpty: true,
		},
	}
	if ca := os.Getenv("APP_CA"); ca != "" {
		settings.ServerConfigs[0].Scheme = "https"
		settings.ClientConfig.TLSCfg = constant.TLSConfig{Appointed: true, Enable: true, CaFile: ca}
	}
	naming, configs := must(clients.NewNamingClient(settings)), must(clients.NewConfigClient(settings))
	for !naming.ServerHealthy() {
		time.Sleep(callInterval)
	}
	ip, port := split(address)
	accepted(naming.RegisterInstance(vo.RegisterInstanceParam{
		ServiceName: service, Ip: ip, Port: port, Weight: weight, Enable: true, Healthy: true, Ephemeral: true,
		Metadata: map[string]string{"application": name, "zone": zone},
	}))
	for _, each := range services {
		check(naming.Subscribe(&vo.SubscribeParam{ServiceName: each, SubscribeCallback: listPrinter(naming, each)}))
	}
	check(configs.ListenConfig(vo.ConfigParam{DataId: config, Group: "DEFAULT_GROUP", OnChange: printConfig}))

	go func() {
		for range time.Tick(callInterval) {
			for _, each := range services {
				if err := call(naming, namespace, each); err != nil {
					fmt.Printf("failed call %s %v\n", each, err)
				}
			}
			rounds.Add(1)
		}
	}()
	fmt.Println("started")

	for input := bufio.NewScanner(os.Stdin); input.Scan() && input.Text() != "exit"; {
		switch input.Text() {
		case "rounds":
			fmt.Printf("rounds=%d\n", rounds.Load())
		case "served":
			fmt.Printf("served=%d\n", served.Load())
		case "deregister":
			accepted(naming.DeregisterInstance(vo.DeregisterInstanceParam{
				ServiceName: service, Ip: ip, Port: port, Ephemeral: true,
			}))
			fmt.Println("deregistered")
		default:
			log.Fatalf("unknown command: %s", input.Text())
		}
	}
}

// The client calls back from two goroutines, for the response and for pushes, so an older list can arrive last.
// Its cache has the list that calls use.
func listPrinter(naming naming_client.INamingClient, service string) func([]model.Instance, error) {
	var printing sync.Mutex
	return func([]model.Instance, error) {
		printing.Lock()
		defer printing.Unlock()
		instances := must(naming.SelectAllInstances(vo.SelectAllInstancesParam{ServiceName: service}))
		var usable []string
		for _, each := range instances {
			if each.Healthy && each.Enable {
				usable = append(usable, fmt.Sprintf("%s:%d*%g", each.Ip, each.Port, each.Weight))
			}
		}
		fmt.Printf("list %s=%s\n", service, strings.Join(usable, ","))
	}
}

func printConfig(_, _, _, content string) {
	fmt.Printf("config=%s\n", strings.ReplaceAll(content, "\n", `\n`))
}

func call(naming naming_client.INamingClient, namespace, service string) error {
	instance, err := naming.SelectOneHealthyInstance(vo.SelectOneHealthInstanceParam{ServiceName: service})
	if err != nil {
		return fmt.Errorf("no instance: %w", err)
	}
	address := fmt.Sprintf("%s:%d", instance.Ip, instance.Port)
	response, err := httpClient.Get("http://" + address)
	if err != nil {
		return fmt.Errorf("%s: %w", address, err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return fmt.Errorf("%s: %w", address, err)
	}
	if string(body) != namespace+"/"+service {
		return fmt.Errorf("%s: answered by %s", address, body)
	}
	return nil
}

func split(address string) (string, uint64) {
	ip, port, _ := strings.Cut(address, ":")
	return ip, must(strconv.ParseUint(port, 10, 16))
}

// The client reports a rejection without an error.
func accepted(isAccepted bool, err error) {
	if !must(isAccepted, err) {
		log.Fatal("the server has rejected the request")
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
