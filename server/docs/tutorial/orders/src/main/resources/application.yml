# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

spring:
  application:
    name: orders                         # the name of the service in Roster
  config:
    import: optional:roster:orders.yaml  # more properties, read from Roster

roster:
  server: 127.0.0.1:8848
  config:
    override-packaged-files: true        # Roster also wins over application-prod.yml

server:
  address: 127.0.0.1                     # listen on this address, and register it
