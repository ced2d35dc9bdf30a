# Members do not use the Kubernetes API, so the account has no token and no permissions.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: kv
  labels:
    app.kubernetes.io/name: ratis-kv
automountServiceAccountToken: false
