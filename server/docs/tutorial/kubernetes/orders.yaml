# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
spec:
  replicas: 2
  minReadySeconds: 5  # time for a ready pod to register before an old one stops
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app: orders
  template:
    metadata:
      labels:
        app: orders
    spec:
      terminationGracePeriodSeconds: 45
      containers:
        - name: orders
          image: tutorial/orders:1
          ports:
            - name: http
              containerPort: 8080
          env:
            - name: ROSTER_SERVER
              value: roster:8848
            - name: ROSTER_INSTANCE_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
          resources:
            requests: {cpu: 250m, memory: 512Mi}
            limits: {memory: 512Mi}
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
          # No preStop hook and no Service: consumers find these pods only through Roster.
