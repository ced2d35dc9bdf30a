apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: kv-self-signed
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: kv-members-ca
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  secretName: kv-members-ca
  isCA: true
  commonName: ratis-kv members
  duration: 87600h
  renewBefore: 8760h
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
    # Keeps the key on renewal, so that certificates issued earlier remain valid.
    rotationPolicy: Never
  issuerRef:
    kind: Issuer
    name: kv-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: kv-members
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  ca:
    secretName: kv-members-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: kv-clients-ca
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  secretName: kv-clients-ca
  isCA: true
  commonName: ratis-kv users
  duration: 87600h
  renewBefore: 8760h
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
    # Keeps the key on renewal, so that certificates issued earlier remain valid.
    rotationPolicy: Never
  issuerRef:
    kind: Issuer
    name: kv-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: kv-clients
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  ca:
    secretName: kv-clients-ca
