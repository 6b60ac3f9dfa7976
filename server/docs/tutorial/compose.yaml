# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

services:
  roster:
    image: roster:0.10.0
    command: [--insecure]  # no login, so the ports are published only on 127.0.0.1
    ports: ["127.0.0.1:8848:8848", "127.0.0.1:9848:9848"]

  orders:
    image: tutorial/orders:1
    build:
      context: .
      args:
        APP: orders
    environment:
      ROSTER_SERVER: roster:8848
    depends_on: [roster]
    stop_grace_period: 45s
    deploy:
      replicas: 2

  shop:
    image: tutorial/shop:1
    build:
      context: .
      args:
        APP: shop
    environment:
      ROSTER_SERVER: roster:8848
    depends_on: [roster]
    stop_grace_period: 45s
    ports: ["127.0.0.1:8080:8080"]
