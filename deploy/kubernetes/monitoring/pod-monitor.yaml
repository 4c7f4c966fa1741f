apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: holdfast
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: holdfast}
  podMetricsEndpoints:
    - {port: http, path: /metrics, interval: 15s}
