# Two shard groups of three nodes on one machine, for evaluation. docs/operating/sharding.md has the commands.
name: tsdb

x-environment: &environment
  NODES: tsdb-1-0 tsdb-1-1 tsdb-1-2 tsdb-2-0 tsdb-2-1 tsdb-2-2
  FOUNDER: tsdb-1-0
  TSDB__Cluster__JoinSecret: ${JOIN_SECRET:?set it to at least 32 random characters}

x-node: &node
  image: tsdb
  pull_policy: never
  entrypoint: [bash, /etc/tsdb/node.sh, start]
  configs: [{ source: node, target: /etc/tsdb/node.sh }]
  restart: unless-stopped # also retries a join that failed
  stop_grace_period: 60s

# Nodes call each other by host name, so it must equal the name of the service.
services:
  tsdb-1-0:
    <<: *node
    hostname: tsdb-1-0
    environment: { <<: *environment, GROUP: "1" }
    ports: ["127.0.0.1:9201:9201"]
    volumes: ["tsdb-1-0:/data"]
  tsdb-1-1:
    <<: *node
    hostname: tsdb-1-1
    environment: { <<: *environment, GROUP: "1" }
    ports: ["127.0.0.1:9211:9201"]
    volumes: ["tsdb-1-1:/data"]
  tsdb-1-2:
    <<: *node
    hostname: tsdb-1-2
    environment: { <<: *environment, GROUP: "1" }
    ports: ["127.0.0.1:9221:9201"]
    volumes: ["tsdb-1-2:/data"]
  tsdb-2-0:
    <<: *node
    hostname: tsdb-2-0
    environment: { <<: *environment, GROUP: "2" }
    ports: ["127.0.0.1:9231:9201"]
    volumes: ["tsdb-2-0:/data"]
  tsdb-2-1:
    <<: *node
    hostname: tsdb-2-1
    environment: { <<: *environment, GROUP: "2" }
    ports: ["127.0.0.1:9241:9201"]
    volumes: ["tsdb-2-1:/data"]
  tsdb-2-2:
    <<: *node
    hostname: tsdb-2-2
    environment: { <<: *environment, GROUP: "2" }
    ports: ["127.0.0.1:9251:9201"]
    volumes: ["tsdb-2-2:/data"]

configs:
  node: { file: ../helm/node.sh }

volumes:
  tsdb-1-0:
  tsdb-1-1:
  tsdb-1-2:
  tsdb-2-0:
  tsdb-2-1:
  tsdb-2-2:
