# The archiver keeps no local state. Two may run at once, so a rolling update does not interrupt the archive.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: kv-archiver
  labels:
    app.kubernetes.io/name: ratis-kv-archiver
spec:
  replicas: 1
  # An archiver is ready before it has connected. One that exits because it is refused must not replace a working one.
  minReadySeconds: 30
  selector:
    matchLabels:
      app.kubernetes.io/name: ratis-kv-archiver
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ratis-kv-archiver
    spec:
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
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: archiver
          image: ratis-kv:0.9.0-SNAPSHOT
          imagePullPolicy: IfNotPresent
          command:
            - java
            - "@/app/kvctl"
            - archive
            - run
            - $(ARCHIVE_TARGET)
            - --keep=14d
            - --metrics=0.0.0.0:7300
            - --endpoints=kv:7100
            - --cluster-id=kv
            - --timeout=30s
          envFrom:
            - secretRef:
                name: kv-archive
          env:
            # Keeps the pod from starting without a target.
            - name: ARCHIVE_TARGET
              valueFrom:
                secretKeyRef:
                  name: kv-archive
                  key: ARCHIVE_TARGET
            # Overrides /app/kvctl, which suits short commands. Checksums need the optimizing compiler.
            - name: _JAVA_OPTIONS
              value: -Xmx256m -XX:TieredStopAtLevel=4
            - name: MALLOC_ARENA_MAX
              value: "2"
          ports:
            - name: http
              containerPort: 7300
          # No liveness probe: the archiver retries by itself, and RatisKvArchiveStale reports a lack of progress.
          readinessProbe:
            httpGet:
              path: /metrics
              port: http
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 100m
              memory: 640Mi
              ephemeral-storage: 64Mi
            limits:
              memory: 640Mi
              ephemeral-storage: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
