# Evicts one member at a time, in clusters of both three and five. IfHealthyBudget is used because a member that is not
# ready may still be needed for the quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kv
  labels:
    app.kubernetes.io/name: ratis-kv
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      app.kubernetes.io/name: ratis-kv
