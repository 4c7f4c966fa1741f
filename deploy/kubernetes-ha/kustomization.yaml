# The base with one pod for each host, and with rolling updates. Needs three hosts; see docs/operations/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
  - ready-service.yaml
patches:
  - path: statefulset.yaml
labels:
  - pairs:
      app.kubernetes.io/name: holdfast
      app.kubernetes.io/part-of: holdfast
