# Adds a gateway for each member of compose.yaml, on ports 2379 to 2381 of this machine. See docs/operate/compose.md.
x-gateway: &gateway
  image: ${KV_IMAGE:-ratis-kv:0.9.0-SNAPSHOT}
  entrypoint: [java, "@/app/gateway"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  read_only: true
  # The heap is half of this limit.
  mem_limit: 1g
  network_mode: service:kv-0
  depends_on:
    kv-0:
      condition: service_started
      restart: true

# Published ports need 0.0.0.0, where a gateway would accept any Host header. This setting makes it accept only
# localhost, IP addresses and the names by which containers reach it, so that web pages cannot read keys.
x-gateway-settings: &gateway-settings
  RATISKV_GATEWAY_HOSTS: kv-0,host.docker.internal

services:
  kv-0:
    ports:
      - 127.0.0.1:2379:2379
      - 127.0.0.1:2380:2380
      - 127.0.0.1:2381:2381

  gateway-0:
    <<: *gateway
    environment:
      <<: *gateway-settings
      RATISKV_GATEWAY_MEMBER: 127.0.0.1:7101
      RATISKV_GATEWAY_LISTEN: 0.0.0.0:2379

  gateway-1:
    <<: *gateway
    environment:
      <<: *gateway-settings
      RATISKV_GATEWAY_MEMBER: 127.0.0.1:7102
      RATISKV_GATEWAY_LISTEN: 0.0.0.0:2380

  gateway-2:
    <<: *gateway
    environment:
      <<: *gateway-settings
      RATISKV_GATEWAY_MEMBER: 127.0.0.1:7103
      RATISKV_GATEWAY_LISTEN: 0.0.0.0:2381
