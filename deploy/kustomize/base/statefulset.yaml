# The members. An overlay sets their number: spec.replicas and FIRST_MEMBERS.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kv
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  serviceName: kv-headless
  replicas: 3
  # One after the other would wait for ever after all were down: a member alone is not ready. Cannot be changed later.
  podManagementPolicy: Parallel
  # deploy/roll-out restarts pods, one after the other. By itself Kubernetes would, under Parallel, restart the highest one while
  # a lower one is away (all versions but 1.35.0 to 1.35.3), which can stop the majority.
  updateStrategy:
    type: OnDelete
    # Takes away what a cluster has that was made with RollingUpdate: the two exclude each other.
    rollingUpdate: null
  # Ready for that long before the next one is restarted.
  minReadySeconds: 15
  # A volume is a member's vote: nothing but a person deletes it.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: ratis-kv
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ratis-kv
    spec:
      serviceAccountName: kv
      automountServiceAccountToken: false
      enableServiceLinks: false
      # preStop, the 30 s within which a member stops or ends itself (docs/operations.md), and some to spare.
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: ratis-kv
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          # A cluster without zones, or with too few, still gets its members.
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ratis-kv
      containers:
        - name: kv
          image: ratis-kv:0.3.0-SNAPSHOT
          imagePullPolicy: IfNotPresent
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: HEADLESS_SERVICE
              value: kv-headless
            - name: CLUSTER_ID
              value: kv
            # How many members formed the cluster when it was born. Scaling never changes it.
            - name: FIRST_MEMBERS
              value: "3"
            - name: DATA_DIRECTORY
              value: /data/member
            # One arena a thread would cost more memory than the store.
            - name: MALLOC_ARENA_MAX
              value: "2"
          ports:
            - name: client
              containerPort: 7100
            - name: raft
              containerPort: 7200
            - name: http
              containerPort: 7300
          # Replaying a long log takes its time: ten minutes.
          startupProbe:
            httpGet:
              path: /startupz
              port: http
            periodSeconds: 5
            failureThreshold: 120
            timeoutSeconds: 3
          # Never about the other members or a leader: else one cut network would restart them all.
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            failureThreshold: 6
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 5
            failureThreshold: 2
            timeoutSeconds: 3
          lifecycle:
            # Time for clients to learn that this member stops. Leadership is handed over on SIGTERM, which follows.
            preStop:
              sleep:
                seconds: 5
          # Memory: half of it Java's heap, the rest as deploy/src/image/app/member.options adds it up. No CPU
          # limit: a throttled leader is a lost leader.
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
              ephemeral-storage: 512Mi
            limits:
              memory: 2Gi
              ephemeral-storage: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /data
            # Java unpacks the native libraries of its jars there.
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: ratis-kv
      spec:
        # One pod, not one host: a member that was forced away cannot still write. Where the driver has no such mode
        # (Kubernetes before 1.29), ReadWriteOnce.
        accessModes:
          - ReadWriteOncePod
        resources:
          requests:
            storage: 20Gi
