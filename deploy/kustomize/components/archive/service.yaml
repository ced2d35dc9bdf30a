# Lets Prometheus find the archiver.
apiVersion: v1
kind: Service
metadata:
  name: kv-archiver
  labels:
    app.kubernetes.io/name: ratis-kv-archiver
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: ratis-kv-archiver
  ports:
    - name: http
      port: 7300
      targetPort: http
