# The common name is the user name. A user has no permissions until it is given a role.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: backup-tls
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  secretName: backup-tls
  commonName: backup
  # Valid for 90 days, and renewed 30 days before expiry. Members and clients reload it without a restart.
  duration: 2160h
  renewBefore: 720h
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
    rotationPolicy: Always
  usages:
    - digital signature
    - client auth
  issuerRef:
    kind: Issuer
    name: kv-clients
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: monitoring-tls
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  secretName: monitoring-tls
  commonName: monitoring
  duration: 2160h
  renewBefore: 720h
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
    rotationPolicy: Always
  usages:
    - digital signature
    - client auth
  issuerRef:
    kind: Issuer
    name: kv-clients
