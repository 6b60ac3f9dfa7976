// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

//go:build !v1

package main

import (
	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/model"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

// Version 2 of the client is a module of its own.
type (
	clientConfig    = constant.ClientConfig
	serverConfig    = constant.ServerConfig
	clientParam     = vo.NacosClientParam
	registerParam   = vo.RegisterInstanceParam
	deregisterParam = vo.DeregisterInstanceParam
	subscribeParam  = vo.SubscribeParam
	selectParam     = vo.SelectAllInstancesParam
	configParam     = vo.ConfigParam
	instance        = model.Instance
	received        = model.Instance
)

var newNamingClient, newConfigClient = clients.NewNamingClient, clients.NewConfigClient
