apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: holdfast
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: holdfast}
  policyTypes: [Ingress]
  ingress:
    # Peers.
    - ports: [{port: 6222}]
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: holdfast}
    # Clients: this namespace, and those with the label.
    - ports: [{port: 4222}]
      from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels: {holdfast-client: "true"}
    # Metrics.
    - ports: [{port: 8222}]
      from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
