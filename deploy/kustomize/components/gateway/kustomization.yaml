# Adds a gateway to each member's pod, for etcd's clients and the HTTP API (docs/gateway-operations.md). List it before
# components/security, which then enables TLS for it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service.yaml
  - network-policy.yaml
patches:
  - path: members.yaml
