# Selects nothing without components/gateway.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: kv-gateway
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: ratis-kv
      ratis-kv/service: gateways
  endpoints:
    - port: gateway
      path: /metrics
      interval: 15s
