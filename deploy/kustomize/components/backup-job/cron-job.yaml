# A failed backup appears as a failed Job, and older backups are kept. A retry within ten minutes resumes the download.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: kv-backup
  labels:
    app.kubernetes.io/name: ratis-kv-backup
spec:
  schedule: "7 * * * *"
  # Concurrent jobs would write to the same partial file.
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 600
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 3000
      template:
        metadata:
          labels:
            app.kubernetes.io/name: ratis-kv-backup
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          nodeSelector:
            kubernetes.io/os: linux
            kubernetes.io/arch: amd64
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: ratis-kv:0.9.0-SNAPSHOT
              imagePullPolicy: IfNotPresent
              command:
                - java
                - "@/app/kvctl"
                - snapshot
                - schedule
                - --once
                - --keep=24
                - --directory=/backups
                - --endpoints=kv:7100
                - --cluster-id=kv
                - --timeout=30s
              env:
                - name: MALLOC_ARENA_MAX
                  value: "2"
              # The process that opens a backup as a store to verify it has a heap of 512 MiB.
              resources:
                requests:
                  cpu: 100m
                  memory: 1Gi
                  ephemeral-storage: 64Mi
                limits:
                  memory: 1Gi
                  ephemeral-storage: 512Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop:
                    - ALL
              volumeMounts:
                - name: backups
                  mountPath: /backups
                - name: tmp
                  mountPath: /tmp
          volumes:
            - name: tmp
              emptyDir:
                sizeLimit: 256Mi
            - name: backups
              persistentVolumeClaim:
                claimName: kv-backups
