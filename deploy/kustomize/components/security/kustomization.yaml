# Enables TLS on all connections, and requires a certificate or a password (docs/security.md). Needs the following
# Secrets, from components/cert-manager or from `kvctl cert issue ... --kubernetes`:
#   kv-tls           the members' certificate
#   backup-tls       the certificate of the user backup, with components/backup or components/archive
#   monitoring-tls   the certificate of the user monitoring, with components/service-monitor
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: members.yaml
  - path: network-policy.yaml
    target:
      kind: NetworkPolicy
      name: kv
  - path: backup.yaml
    target:
      kind: CronJob
      name: kv-backup
  - path: archiver.yaml
    target:
      kind: Deployment
      name: kv-archiver
  - path: service-monitor.yaml
    target:
      kind: ServiceMonitor
      name: kv
  - path: gateway.yaml
    target:
      kind: StatefulSet
      name: kv
      labelSelector: ratis-kv/gateway=true
  - path: gateway-network-policy.yaml
    target:
      kind: NetworkPolicy
      name: kv-gateway
  - path: gateway-monitor.yaml
    target:
      kind: ServiceMonitor
      name: kv-gateway
