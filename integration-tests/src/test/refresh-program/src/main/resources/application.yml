# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
spring:
  application.name: orders
  config.import: ${application-import:roster:orders.yaml}
  main.banner-mode: "off"
  reactor.netty.shutdown-quiet-period: 0
  datasource.hikari.maximum-pool-size: 2
  cloud:
    loadbalancer.retry.retryable-status-codes: 503
    gateway.server.webflux.discovery.locator.enabled: true
server:
  address: 127.0.0.1
  port: 0
  shutdown: immediate
roster:
  namespace: dev
  instance:
    ip: 127.0.0.1
    stop-delay: 0
  config.refreshable:
    - sms
orders.currency: EUR
