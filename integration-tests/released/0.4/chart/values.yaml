# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

# 1 to 9. Three servers survive the loss of one, five of two. Change it with helm upgrade, not with kubectl scale.
replicas: 3
# Accepts a change of replicas that can lose the quorum or stall the update.
forceScaling: false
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
# Optional. Has the file secret.keys, which decrypts sealed values in configurations.
secretKeysSecret: ""
# Optional. Has the files that sign-on providers in users.json refer to. Mounted at /etc/roster/sign-on.
signOnSecret: ""

# Further server settings by their keys. dns-port: 8053 also creates the Service RELEASE-dns.
settings: {}
# As in a container or pod, such as env: [{name: JAVA_OPTS, value: -Xmx512m}].
env: []
envFrom: []
extraVolumes: []
extraVolumeMounts: []

# For all objects and pods, except the volume claims.
commonLabels: {}
podLabels: {}
podAnnotations: {}

# The Service for clients.
service:
  # ClusterIP, NodePort or LoadBalancer.
  type: ClusterIP
  annotations: {}
# For the console and the HTTP APIs.
ingress:
  enabled: false
  className: ""
  # Required.
  host: ""
  # Optional. Has the certificate of the host.
  tlsSecret: ""
  annotations: {}
# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  # Has the key token: a token with the role read in all namespaces. Required unless insecure is set.
  tokenSecret: ""
  # By default that of Prometheus.
  interval: ""
  labels: {}

storage:
  size: 2Gi
  className: ""
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi
# The chart adds runAsNonRoot: true if runAsUser is above 0.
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
