# Creates a cluster from a backup: each initial member restores the backup into its empty volume before it starts. Copy
# the backup to the volume kv-restore as restore.backup (upload.yaml), give the cluster a new name (CLUSTER_ID, twice in
# members.yaml), and remove this component once the cluster is running. It delivers no messages until you run
# `kvctl restore accept`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: members.yaml
