# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
{{- $name := include "roster.fullname" . }}
{{- $ports := include "roster.ports" . | fromJson }}
{{- $isMixed := eq (get (.Values.settings | default dict) "allow-plain-text" | toString | lower) "true" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{ include "roster.labels" (list .) }}
  annotations: {{ include "roster.meshAnnotations" (list 9848 (.Values.service).annotations) }}
spec:
  {{- /* The default is left out, so that an upgrade keeps a type that was set with kubectl. */}}
  {{- if ne ((.Values.service).type | default "ClusterIP") "ClusterIP" }}
  type: {{ .Values.service.type }}
  {{- end }}
  selector:
    app: {{ $name }}
  # By number: the pods of an earlier chart have no port names, and must get traffic during the upgrade.
  # Without appProtocol, a service mesh would take the names http and grpc for plaintext. With tcp, it passes both on.
  ports:
    - name: http
      port: 8848
      targetPort: {{ $ports.http }}
      {{- if not .Values.insecure }}
      appProtocol: {{ ternary "tcp" "https" $isMixed }}
      {{- end }}
    - name: grpc
      port: 9848
      targetPort: {{ $ports.grpc }}
      # A Nacos client's session is one connection, so a mesh must never balance its calls.
      appProtocol: {{ if or .Values.insecure $isMixed }}tcp{{ else }}tls{{ end }}
---
# Gives each server a name that the others can find before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-members
  labels: {{ include "roster.labels" (list .) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: {{ $name }}
  ports:
    - name: cluster
      port: {{ $ports.cluster }}
      {{- if not .Values.insecure }}
      appProtocol: tls
      {{- end }}
{{- if $ports.dns }}
---
# DNS has no authentication, so service.type must not expose it.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-dns
  labels: {{ include "roster.labels" (list .) }}
spec:
  selector:
    app: {{ $name }}
  ports:
    - name: dns
      port: {{ $ports.dns }}
      protocol: UDP
    - name: dns-tcp
      port: {{ $ports.dns }}
      protocol: TCP
{{- end }}
