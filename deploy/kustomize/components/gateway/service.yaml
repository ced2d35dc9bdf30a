# Only for Prometheus, so that the gateways are a job of their own. Clients use the Services kv and kv-headless, whose
# names are in the members' certificate.
apiVersion: v1
kind: Service
metadata:
  name: kv-gateway-metrics
  labels:
    app.kubernetes.io/name: ratis-kv
    ratis-kv/service: gateways
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: ratis-kv
  ports:
    - name: gateway
      port: 2379
      targetPort: gateway
