# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

# 1, or 3 to 9.
replicas: 3
image:
  repository: roster
  # By default the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# For a trial: no users and no TLS, so no secrets. Everybody who reaches a server may do everything.
insecure: false
# Has the file users.json.
usersSecret: roster-users
# Has the files tls.crt, tls.key and ca.crt.
tlsSecret: roster-tls

# Further settings by their keys, such as dns-port: 8053. Write large numbers in quotes.
settings: {}

storage:
  size: 2Gi
  className: ""
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi
podSecurityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise each start would let the group read the server's private files.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
nodeSelector: {}
tolerations: []
