apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kv
spec:
  template:
    spec:
      containers:
        # Kustomize moves the containers of a patch to the front, so this keeps the member first.
        - name: kv
        - name: gateway-tls
          image: ratis-kv:0.9.0-SNAPSHOT
          imagePullPolicy: IfNotPresent
          command:
            - java
            - "@/app/gateway"
          env:
            - name: RATISKV_GATEWAY_MEMBER
              value: 127.0.0.1:7100
            - name: RATISKV_GATEWAY_LISTEN
              value: 0.0.0.0:2479
            - name: MALLOC_ARENA_MAX
              value: "2"
            - name: RATISKV_SECURITY_CERTIFICATES
              value: /etc/ratis-kv/tls
          ports:
            - name: gateway-tls
              containerPort: 2479
          # There is no readiness or startup probe, because it would decide whether the member's pod is ready. This
          # probe depends on no member, and restarts only this container.
          livenessProbe:
            httpGet:
              path: /livez
              port: gateway-tls
              scheme: HTTPS
            initialDelaySeconds: 60
            periodSeconds: 10
            failureThreshold: 6
            timeoutSeconds: 5
          lifecycle:
            # Keeps serving until the Service has stopped routing to this pod.
            preStop:
              sleep:
                seconds: 5
          # Half of the memory is heap, which fits the default gateway.response-bytes.
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
              ephemeral-storage: 64Mi
            limits:
              memory: 1Gi
              ephemeral-storage: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: certificates
              mountPath: /etc/ratis-kv/tls
              readOnly: true
---
apiVersion: v1
kind: Service
metadata:
  name: kv
spec:
  ports:
    - name: gateway-tls
      port: 2479
      targetPort: gateway-tls
---
apiVersion: v1
kind: Service
metadata:
  name: kv-headless
spec:
  ports:
    - name: gateway-tls
      port: 2479
      targetPort: gateway-tls
