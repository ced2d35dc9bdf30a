# A cluster of three members for development, without TLS and reachable from this machine only. See docs/operate/compose.md.
#
# Members tell clients each other's addresses, which must therefore be valid both on the host and in the containers. All
# containers use the network of kv-0, and their ports are published under the same numbers, so 127.0.0.1 is valid everywhere.
name: ratis-kv

x-member: &member
  image: ${KV_IMAGE:-ratis-kv:0.9.0-SNAPSHOT}
  # A new volume belongs to root.
  user: "0:0"
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  read_only: true
  # Java unpacks native libraries there.
  tmpfs: ["/tmp:exec"]
  # The heap is half of this limit.
  mem_limit: 2g
  stop_grace_period: 45s

x-settings: &settings
  CLUSTER_ID: local
  FIRST_MEMBERS: "3"
  DATA_DIRECTORY: /data/member
  # The image requires these two. RATISKV_CLUSTER_PEERS replaces the addresses that it would derive from them.
  POD_NAMESPACE: local
  HEADLESS_SERVICE: kv
  RATISKV_CLUSTER_PEERS: kv-0=127.0.0.1:7201/127.0.0.1:7101,kv-1=127.0.0.1:7202/127.0.0.1:7102,kv-2=127.0.0.1:7203/127.0.0.1:7103
  RATISKV_HTTP_CONSOLE: full
  KVCTL_ENDPOINTS: 127.0.0.1:7101,127.0.0.1:7102,127.0.0.1:7103

x-joins-kv-0: &joins-kv-0
  network_mode: service:kv-0
  depends_on:
    kv-0:
      condition: service_started
      restart: true

services:
  kv-0:
    <<: *member
    environment:
      <<: *settings
      POD_NAME: kv-0
      RATISKV_CLIENT_LISTEN: 0.0.0.0:7101
      RATISKV_RAFT_LISTEN: 127.0.0.1:7201
    volumes: ["kv-0:/data"]
    ports:
      - 127.0.0.1:7101:7101
      - 127.0.0.1:7102:7102
      - 127.0.0.1:7103:7103
      - 127.0.0.1:7301:7301
      - 127.0.0.1:7302:7302
      - 127.0.0.1:7303:7303
    healthcheck:
      test: [CMD, java, "@/app/kvctl", status]
      interval: 10s
      timeout: 30s
      start_period: 2m

  kv-1:
    <<: [*member, *joins-kv-0]
    environment:
      <<: *settings
      POD_NAME: kv-1
      RATISKV_CLIENT_LISTEN: 0.0.0.0:7102
      RATISKV_RAFT_LISTEN: 127.0.0.1:7202
    volumes: ["kv-1:/data"]

  kv-2:
    <<: [*member, *joins-kv-0]
    environment:
      <<: *settings
      POD_NAME: kv-2
      RATISKV_CLIENT_LISTEN: 0.0.0.0:7103
      RATISKV_RAFT_LISTEN: 127.0.0.1:7203
    volumes: ["kv-2:/data"]

volumes:
  kv-0:
  kv-1:
  kv-2:
