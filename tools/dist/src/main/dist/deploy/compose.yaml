# A ring of three nodes on one machine, with TLS between the nodes and tokens for clients:
#
#   docker compose -f deploy/compose.yaml up --build --wait
name: kringle

x-container: &container
  image: kringle:0.7.0
  pull_policy: never
  read_only: true
  # Netty loads its native library from /tmp.
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  command: [node, --listen, "0.0.0.0:7400", --seeds, "kringle-1:7400,kringle-2:7400,kringle-3:7400", --expect, "3"]
  depends_on:
    admit: {condition: service_completed_successfully}
  restart: unless-stopped
  stop_grace_period: 30s
  mem_limit: 1g
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/7070 && printf 'GET /readyz HTTP/1.0\r\nHost:localhost\r\n\r\n' >&3 && grep -q '^HTTP/1.. 200' <&3
    interval: 5s
    timeout: 3s
    start_period: 2m

services:
  # Creates the ring key once, and issues or renews the certificate of each node. No node can read the ring key.
  admit:
    <<: *container
    build: {context: .., dockerfile: deploy/Containerfile}
    network_mode: none
    working_dir: /var/lib/kringle-ring-key
    entrypoint: [bash, -euc]
    command:
      - |
        [ -e ring.key ] || kringle ring-key create
        for name in kringle-1 kringle-2 kringle-3; do
          data=/mnt/$$name/data
          key=$$(kringle node-key --data $$data)
          kringle ring-key admit --expect 3 --name $$name --node "$$key" >$$data/node.crt.new
          mv $$data/node.crt.new $$data/node.crt
          kringle ring-key certificate >/mnt/$$name/ring.crt
        done
    volumes:
      - ring-key:/var/lib/kringle-ring-key
      - data-1:/mnt/kringle-1
      - data-2:/mnt/kringle-2
      - data-3:/mnt/kringle-3

  kringle-1:
    <<: *node
    environment: {KRINGLE_NAME: kringle-1, KRINGLE_ADVERTISE: "kringle-1:7400"}
    # A Java client on the host reaches all three nodes through port 7400.
    ports: ["127.0.0.1:7070:7070", "127.0.0.1:7400:7400"]
    volumes: ["data-1:/var/lib/kringle"]

  kringle-2:
    <<: *node
    environment: {KRINGLE_NAME: kringle-2, KRINGLE_ADVERTISE: "kringle-2:7400"}
    ports: ["127.0.0.1:7071:7070"]
    volumes: ["data-2:/var/lib/kringle"]

  kringle-3:
    <<: *node
    environment: {KRINGLE_NAME: kringle-3, KRINGLE_ADVERTISE: "kringle-3:7400"}
    ports: ["127.0.0.1:7072:7070"]
    volumes: ["data-3:/var/lib/kringle"]

volumes:
  ring-key:
  data-1:
  data-2:
  data-3:
