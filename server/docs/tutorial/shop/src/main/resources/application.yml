# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

spring:
  application:
    name: shop

roster:
  server: 127.0.0.1:8848

server:
  address: 127.0.0.1
