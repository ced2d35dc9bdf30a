# The volume that the members restore from, and a pod for uploading the backup. Apply this file separately, before the
# cluster.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: kv-restore
  labels:
    app.kubernetes.io/name: ratis-kv-restore
spec:
  # Members run on different nodes, and each mounts it.
  accessModes:
    - ReadWriteMany
  resources:
    requests:
      storage: 20Gi
---
apiVersion: v1
kind: Pod
metadata:
  name: kv-upload
  labels:
    app.kubernetes.io/name: ratis-kv-restore
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: upload
      # 'kubectl cp' needs tar, which the members' image does not have.
      image: busybox:1.37
      command:
        - sleep
        - "86400"
      resources:
        requests:
          cpu: 10m
          memory: 32Mi
        limits:
          memory: 256Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop:
            - ALL
      volumeMounts:
        - name: restore
          mountPath: /restore
  volumes:
    - name: restore
      persistentVolumeClaim:
        claimName: kv-restore
