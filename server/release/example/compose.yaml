# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

# Roster @version@+@commit@ and two services: the shop finds the orders by name. The console is at http://127.0.0.1:8848.
# Try: docker compose up --scale orders=3
x-service: &service
  image: docker.io/library/eclipse-temurin:25-jdk
  working_dir: /example
  volumes: [".:/example:ro"]
  environment:
    ROSTER_SERVER: roster:8848

services:
  roster:
    image: roster:@version@
    command: [--insecure]
    read_only: true
    ports: ["127.0.0.1:8848:8848", "127.0.0.1:9848:9848"]
  orders:
    <<: *service
    command: java -cp roster-client-all.jar Orders.java
  shop:
    <<: *service
    command: java -cp roster-client-all.jar Shop.java
