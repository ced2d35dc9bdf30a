# Selects nothing without components/archive.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: kv-archiver
  labels:
    app.kubernetes.io/name: ratis-kv-archiver
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: ratis-kv-archiver
  endpoints:
    - port: http
      path: /metrics
      interval: 15s
