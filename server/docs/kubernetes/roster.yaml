# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

# Three servers as one registry. See server/docs/clusters.md for the secrets that this file needs.
apiVersion: v1
kind: Service
metadata:
  name: roster
spec:
  selector:
    app: roster
  ports:
    - name: http
      port: 8848
    - name: grpc
      port: 9848
---
# Gives each server a name that the others can find before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: roster-members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: roster
  ports:
    - name: cluster
      port: 7848
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: roster
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: roster
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: roster
spec:
  serviceName: roster-members
  replicas: 3
  # All servers start together: the first durable change needs all of them.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: roster
  template:
    metadata:
      labels:
        app: roster
    spec:
      # Kubernetes would set ROSTER_PORT to a URL, which the server would read as a setting.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app: roster
      containers:
        - name: roster
          image: roster:latest
          # Otherwise an image with this tag would be pulled even if the node has it.
          imagePullPolicy: IfNotPresent
          env:
            - name: POD
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          args:
            - --bind=0.0.0.0
            - --data-dir=/data
            - --cluster-members=roster-0.roster-members:7848,roster-1.roster-members:7848,roster-2.roster-members:7848
            # Clients in other namespaces do not find the short names.
            - --cluster-advertise=$(POD).roster-members.$(NAMESPACE).svc
            - --users=/etc/roster/users/users.json
            - --tls-cert=/etc/roster/tls/tls.crt
            - --tls-key=/etc/roster/tls/tls.key
            - --cluster-ca=/etc/roster/tls/ca.crt
          ports:
            - containerPort: 8848
            - containerPort: 9848
            - containerPort: 7848
          readinessProbe:
            httpGet:
              path: /health/ready
              port: 8848
              scheme: HTTPS
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /health/live
              port: 8848
              scheme: HTTPS
            initialDelaySeconds: 90
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              memory: 1Gi
          volumeMounts:
            - name: data
              mountPath: /data
            - name: users
              mountPath: /etc/roster/users
            - name: tls
              mountPath: /etc/roster/tls
      volumes:
        - name: users
          secret:
            secretName: roster-users
        - name: tls
          secret:
            secretName: roster-tls
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 2Gi
