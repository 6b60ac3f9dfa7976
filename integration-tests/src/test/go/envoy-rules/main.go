// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Validates messages with the rules of Envoy's API, as its own generated code implements them. Each line of the input has
// the full name of a type, "proto" or "json", and a message in base64. The answer is "verdict: " and "valid" or the errors.
package main

import (
	"bufio"
	"encoding/base64"
	"errors"
	"fmt"
	"log"
	"math"
	"net/netip"
	"os"
	"strings"

	_ "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	endpoint "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/router/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/extensions/upstreams/http/v3"
	_ "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/anypb"
)

func main() {
	input := bufio.NewScanner(os.Stdin)
	input.Buffer(nil, 16<<20)
	for input.Scan() {
		words := strings.SplitN(input.Text(), " ", 3)
		message, err := parse(words[0], words[1], words[2])
		if err == nil {
			err = validate(message)
		}
		if err == nil {
			fmt.Println("verdict: valid")
		} else {
			fmt.Println("verdict:", strings.ReplaceAll(err.Error(), "\n", "; "))
		}
	}
	if err := input.Err(); err != nil {
		log.Fatal(err)
	}
}

func parse(typeName, format, encoded string) (proto.Message, error) {
	messageType, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(typeName))
	if err != nil {
		return nil, err
	}
	data, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return nil, err
	}
	message := messageType.New().Interface()
	if format == "json" {
		return message, protojson.Unmarshal(data, message)
	}
	return message, proto.Unmarshal(data, message)
}

// The generated code does not look into an Any, so this visits every message.
func validate(root proto.Message) error {
	return protorange.Range(root.ProtoReflect(), func(path protopath.Values) error {
		if message, ok := path.Index(-1).Value.Interface().(protoreflect.Message); ok {
			return validateOne(message.Interface())
		}
		return nil
	})
}

func validateOne(message proto.Message) error {
	if len(message.ProtoReflect().GetUnknown()) > 0 {
		return fmt.Errorf("%s has unknown fields", proto.MessageName(message))
	}
	switch typed := message.(type) {
	case *anypb.Any:
		_, err := typed.UnmarshalNew()
		return err
	case *endpoint.ClusterLoadAssignment:
		return errors.Join(typed.ValidateAll(), validateEndpoints(typed))
	case interface{ ValidateAll() error }:
		return typed.ValidateAll()
	}
	return nil
}

// The API states these rules only in its comments.
func validateEndpoints(list *endpoint.ClusterLoadAssignment) error {
	var ofLocalities uint64
	for _, locality := range list.GetEndpoints() {
		ofLocalities += uint64(locality.GetLoadBalancingWeight().GetValue())
		var ofEndpoints uint64
		for _, each := range locality.GetLbEndpoints() {
			ofEndpoints += uint64(each.GetLoadBalancingWeight().GetValue())
			if _, err := netip.ParseAddr(each.GetEndpoint().GetAddress().GetSocketAddress().GetAddress()); err != nil {
				return err
			}
		}
		if max(ofLocalities, ofEndpoints) > math.MaxUint32 {
			return errors.New("a sum of weights exceeds 32 bits")
		}
	}
	return nil
}
