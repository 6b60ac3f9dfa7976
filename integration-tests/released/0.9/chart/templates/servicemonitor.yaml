{{- /*
SPDX-FileCopyrightText: The Roster authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if (.Values.serviceMonitor).enabled }}
{{- $monitor := .Values.serviceMonitor }}
{{- if not (or .Values.insecure $monitor.tokenSecret) }}
{{- fail "serviceMonitor.tokenSecret: empty (expected: a Secret whose key token may read all namespaces)" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "roster.fullname" . }}
  labels: {{ include "roster.labels" (list . $monitor.labels) }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ .Chart.Name }}
      app.kubernetes.io/instance: {{ .Release.Name }}
  endpoints:
    # Only the Service for clients has this port, so each pod is scraped once.
    - port: http
      path: /metrics
      {{- with $monitor.interval }}
      interval: {{ quote . }}
      {{- end }}
      {{- if not .Values.insecure }}
      scheme: https
      authorization:
        credentials:
          name: {{ quote $monitor.tokenSecret }}
          key: token
      tlsConfig:
        serverName: {{ include "roster.fullname" . }}
        ca:
          secret:
            name: {{ quote .Values.tlsSecret }}
            key: ca.crt
      {{- end }}
{{- end }}
