# Three nodes, nightly backups and a network policy. Needs the secret from make-secrets; see docs/operations/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - holdfast.yaml
  - backup.yaml
  - network-policy.yaml
# Not on selectors or claim templates, which cannot change in an existing StatefulSet.
labels:
  - pairs:
      app.kubernetes.io/name: holdfast
      app.kubernetes.io/part-of: holdfast
images:
  - {name: holdfast, newName: holdfast, newTag: 0.13.0}
