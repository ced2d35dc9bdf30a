# Provides the DNS names of the members, including those that are not ready. Otherwise a majority could never form,
# because a member becomes ready only when there is a leader.
apiVersion: v1
kind: Service
metadata:
  name: kv-headless
  labels:
    app.kubernetes.io/name: ratis-kv
    # Selects this service for the ServiceMonitor.
    ratis-kv/service: members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: ratis-kv
  ports:
    - name: client
      port: 7100
      targetPort: client
    - name: raft
      port: 7200
      targetPort: raft
    - name: http
      port: 7300
      targetPort: http
---
# Routes clients to any member that is ready. A client then discovers the leader.
apiVersion: v1
kind: Service
metadata:
  name: kv
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: ratis-kv
  ports:
    - name: client
      port: 7100
      targetPort: client
