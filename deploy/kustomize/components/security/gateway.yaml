apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kv
spec:
  template:
    spec:
      containers:
        - name: gateway
          env:
            - name: RATISKV_SECURITY_CERTIFICATES
              value: /etc/ratis-kv/tls
          livenessProbe:
            httpGet:
              scheme: HTTPS
          volumeMounts:
            - name: certificates
              mountPath: /etc/ratis-kv/tls
              readOnly: true
