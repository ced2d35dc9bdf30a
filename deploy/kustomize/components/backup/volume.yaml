# Prefer a storage class that fails independently of the members' volumes.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: kv-backups
  labels:
    app.kubernetes.io/name: ratis-kv-backup
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 100Gi
