# A cluster of three nodes, and a gateway on request. docs/operate/containers.md has the commands.
name: sluice

x-sluice: &sluice
  image: sluice
  pull_policy: never  # no image is published, so a registry's image of this name is somebody else's
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  # The engines' default profiles forbid io_uring.
  security_opt: ["seccomp=./seccomp.json", "no-new-privileges"]
  stop_grace_period: 60s

x-node: &node
  <<: *sluice
  command: ["--set", "cluster.join=n1,n2,n3", "--set", "cluster.key_file=/run/secrets/cluster"]
  secrets: [cluster]

services:
  n1: {<<: *node, hostname: n1, volumes: ["n1:/var/lib/sluice"]}
  n2: {<<: *node, hostname: n2, volumes: ["n2:/var/lib/sluice"]}
  n3: {<<: *node, hostname: n3, volumes: ["n3:/var/lib/sluice"]}
  gateway:
    <<: *sluice
    profiles: [gateway]
    entrypoint: [sluice-gateway]
    # The image's health check asks port 4151.
    command: ["--broker=file:/run/secrets/front", "--listen=:8000", "--admin-listen=:4151"]
    ports: ["127.0.0.1:8000:8000"]
    secrets: [front]
    volumes: ["gateway:/var/lib/sluice"]  # its cache, for a start while the nodes are down

volumes: {n1: {}, n2: {}, n3: {}, gateway: {}}

secrets:
  cluster: {file: ./cluster-secret}
  front: {file: ./front.line}
