# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
spring:
  application.name: orders
  config.import: roster:orders.yaml
roster.namespace: dev
