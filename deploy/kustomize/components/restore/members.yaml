apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kv
spec:
  template:
    spec:
      initContainers:
        - name: restore
          image: ratis-kv:0.9.0-SNAPSHOT
          imagePullPolicy: IfNotPresent
          # Does nothing if the member already has its data, so that the pod can be restarted.
          command:
            - java
            - "@/app/kvctl"
            - snapshot
            - restore
            - /restore/restore.backup
            - --data-dir=/data/member
            - --member=$(POD_NAME)
            - --new-cluster-id=$(CLUSTER_ID)
            - --keep-own
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: CLUSTER_ID
              value: kv-2
            - name: MALLOC_ARENA_MAX
              value: "2"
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
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            - name: restore
              mountPath: /restore
              readOnly: true
      containers:
        - name: kv
          env:
            - name: CLUSTER_ID
              value: kv-2
      volumes:
        - name: restore
          persistentVolumeClaim:
            claimName: kv-restore
            readOnly: true
