# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: v2
name: roster
description: A service registry and configuration server. Unmodified Nacos clients work with it.
version: "@version@"
appVersion: "@version@"
annotations:
  commit: "@commit@"
