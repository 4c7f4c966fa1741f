# For the Prometheus Operator, whose resource definitions must be installed.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - pod-monitor.yaml
  - rules.yaml
  - backup-rules.yaml
labels:
  - pairs:
      app.kubernetes.io/name: holdfast
      app.kubernetes.io/part-of: holdfast
