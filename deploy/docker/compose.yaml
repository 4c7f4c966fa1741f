# A development cluster without users or TLS, published only on this machine's loopback address.
# In the unpacked distribution: docker compose -f deploy/docker/compose.yaml up
name: holdfast

x-node: &node
  build: {context: ../.., dockerfile: deploy/docker/Dockerfile}
  entrypoint:
    - holdfast
    - server
    - --insecure
    - --host=0.0.0.0
    - --http-host=0.0.0.0
    - --http=8222
    - --new-cluster
    - --cluster=n1=n1:6222,n2=n2:6222,n3=n3:6222
  healthcheck:
    test: [CMD, holdfast, cluster, status, --check]
    start_period: 1m
  mem_limit: 1g
  stop_grace_period: 30s
  restart: unless-stopped

services:
  n1:
    <<: *node
    command: [--node=n1, "--client-advertise=127.0.0.1:4222"]
    ports: ["127.0.0.1:4222:4222", "127.0.0.1:8222:8222"]
    volumes: ["n1:/var/lib/holdfast"]
  n2:
    <<: *node
    command: [--node=n2, "--client-advertise=127.0.0.1:4223"]
    ports: ["127.0.0.1:4223:4222", "127.0.0.1:8223:8222"]
    volumes: ["n2:/var/lib/holdfast"]
  n3:
    <<: *node
    command: [--node=n3, "--client-advertise=127.0.0.1:4224"]
    ports: ["127.0.0.1:4224:4222", "127.0.0.1:8224:8222"]
    volumes: ["n3:/var/lib/holdfast"]

volumes:
  n1:
  n2:
  n3:
