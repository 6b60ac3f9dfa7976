# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
roster.namespace: prod
orders.region: packaged
