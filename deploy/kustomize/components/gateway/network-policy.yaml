# Admits the same clients as the members' client port. The metrics share this port with the data, so monitoring
# namespaces are admitted only by components/security.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kv-gateway
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: ratis-kv
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              ratis-kv/client: "true"
      ports:
        - port: gateway
          protocol: TCP
