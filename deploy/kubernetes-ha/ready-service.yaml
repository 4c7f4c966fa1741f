# For the preStop hook. This name resolves only while some pod is ready and is not being deleted.
apiVersion: v1
kind: Service
metadata:
  name: holdfast-ready
spec:
  clusterIP: None
  selector: {app.kubernetes.io/name: holdfast}
  ports:
    - {name: http, port: 8222}
