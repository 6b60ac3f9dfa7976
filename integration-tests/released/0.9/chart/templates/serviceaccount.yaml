{{- /*
SPDX-FileCopyrightText: The Roster authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- $account := include "roster.serviceAccount" . | fromJson }}
{{- if $account.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ quote $account.name }}
  labels: {{ include "roster.labels" (list .) }}
  {{- with $account.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
{{- end }}
