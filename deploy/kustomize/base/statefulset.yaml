# The members. An overlay sets their number: spec.replicas and FIRST_MEMBERS.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kv
  labels:
    app.kubernetes.io/name: ratis-kv
  # Changed by components/security and components/assigned-user.
  annotations:
    ratis-kv/transport: plaintext
    ratis-kv/user: fixed
spec:
  serviceName: kv-headless
  replicas: 3
  # Ordered startup would deadlock after a full outage, because a single member never becomes ready. This field is
  # immutable.
  podManagementPolicy: Parallel
  # deploy/roll-out restarts pods one at a time. Under Parallel, a Kubernetes rolling update (in all versions except
  # 1.35.0 to 1.35.3) restarts the highest pod while a lower one is down, which can take down the majority.
  updateStrategy:
    type: OnDelete
    # Removes the field from a StatefulSet that was created with RollingUpdate, because OnDelete does not allow it.
    rollingUpdate: null
  # A pod must be ready for this long before the next one is restarted.
  minReadySeconds: 15
  # A volume holds a member's vote, so only an operator may delete it.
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
      nodeSelector:
        kubernetes.io/os: linux
        kubernetes.io/arch: amd64
      # Covers preStop, the member's shutdown timeout of 30 s (docs/operate/operations.md), and a margin.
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
          # Members are scheduled even if the Kubernetes cluster has too few zones, or none.
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ratis-kv
      containers:
        - name: kv
          image: ratis-kv:0.9.0-SNAPSHOT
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
            # Members on empty volumes form a cluster only if this many agree. Keep it equal to spec.replicas.
            - name: FIRST_MEMBERS
              value: "3"
            - name: DATA_DIRECTORY
              value: /data/member
            # One malloc arena per thread would use more memory than the store.
            - name: MALLOC_ARENA_MAX
              value: "2"
          ports:
            - name: client
              containerPort: 7100
            - name: raft
              containerPort: 7200
            - name: http
              containerPort: 7300
          # Allows ten minutes for replaying a long log.
          startupProbe:
            httpGet:
              path: /startupz
              port: http
            periodSeconds: 5
            failureThreshold: 120
            timeoutSeconds: 3
          # Liveness does not depend on other members or a leader; otherwise a network partition would restart all
          # members.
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
            # Gives clients time to learn that this member is stopping. The SIGTERM that follows transfers leadership.
            preStop:
              sleep:
                seconds: 5
          # Half of the memory is heap; docs/reference/sizing.md accounts for the rest. There is no CPU
          # limit, because a throttled leader loses its leadership.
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
        # Restricts the volume to one pod instead of one node, so that a force-deleted member cannot keep writing. Use
        # ReadWriteOnce if the driver lacks this mode (Kubernetes before 1.29).
        accessModes:
          - ReadWriteOncePod
        resources:
          requests:
            storage: 20Gi
