# Writes a verified backup to a separate volume every hour, and keeps the newest 24. List it under `components` in an
# overlay.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - volume.yaml
  - cron-job.yaml
