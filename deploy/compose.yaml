# Three nodes, the services, a web gateway and a sandbox bank on one machine, for evaluation. In production, run one node per machine.
# With railkv installed, run these commands as root in this folder:
#   mkdir -p site/bank && cp cluster.example.yaml site/cluster.yaml && cp -r ../examples/sample-fares site/fares
#   railkv cert ca --cluster-name look --dir site/certs && railkv cert client operator --role operator --dir site/certs
#   for n in 1 2 3; do railkv cert node n$n --host 10.79.0.1$n --dir site/certs; done
#   railkv cert client services --role service --host 10.79.0.21 --dir site/certs
#   railkv cert client shop --role shop --host 10.79.0.41 --dir site/certs && railkv cert client reader --role reader --dir site/certs
#   railkv cert token me --role buyer --dir site/certs   # paste it into the shop; the console needs one with --role reader
#   echo "CLUSTER_ID=$(railkv init --config site/cluster.yaml -o json | jq -r .clusterId)" > .env
#   for n in 1 2 3; do mkdir -p site/n$n && mv site/data/n$n site/n$n/; done
#   rm site/certs/*-ca.key site/certs/token.key && chown -R 10001 site     # 10001 is the image's user. Keep these keys elsewhere.
#   docker compose build && docker compose up        (or podman-compose)
# The shop is at https://10.79.0.41:7500, and the console on port 7501. A browser warns unless it trusts site/certs/client-ca.crt.
x-railkv: &railkv
  image: railkv
  # Only n1 builds the image, because concurrent builds of one tag can fail.
  pull_policy: never
  restart: on-failure
  stop_grace_period: 60s
  # Repeats the image's health check, because some builders drop it.
  healthcheck:
    test: ['CMD', 'node', '-e', 'fetch("http://" + process.env.HTTP_ADDRESS + "/healthz").then((a) => process.exit(a.ok ? 0 : 1), () => process.exit(1))']
    interval: 10s
    timeout: 10s
    start_period: 30s
  ulimits: { nofile: 65536 }

networks:
  railkv: { ipam: { config: [{ subnet: 10.79.0.0/24 }] } }

services:
  n1:
    <<: *railkv
    build: { context: .., dockerfile: deploy/Containerfile }
    command: [serve, --config, /etc/railkv/cluster.yaml, --node, n1]
    environment: { HTTP_ADDRESS: '10.79.0.11:7301' }
    networks: { railkv: { ipv4_address: 10.79.0.11 } }
    volumes: ['./site/cluster.yaml:/etc/railkv/cluster.yaml:ro', './site/certs:/etc/railkv/certs:ro', './site/n1:/etc/railkv/data']
    ports: ['7201:7201']
  n2:
    <<: *railkv
    command: [serve, --config, /etc/railkv/cluster.yaml, --node, n2]
    environment: { HTTP_ADDRESS: '10.79.0.12:7301' }
    networks: { railkv: { ipv4_address: 10.79.0.12 } }
    volumes: ['./site/cluster.yaml:/etc/railkv/cluster.yaml:ro', './site/certs:/etc/railkv/certs:ro', './site/n2:/etc/railkv/data']
  n3:
    <<: *railkv
    command: [serve, --config, /etc/railkv/cluster.yaml, --node, n3]
    environment: { HTTP_ADDRESS: '10.79.0.13:7301' }
    networks: { railkv: { ipv4_address: 10.79.0.13 } }
    volumes: ['./site/cluster.yaml:/etc/railkv/cluster.yaml:ro', './site/certs:/etc/railkv/certs:ro', './site/n3:/etc/railkv/data']
  services:
    <<: *railkv
    command: [services, --config, /etc/railkv/cluster.yaml, --cluster-id, '${CLUSTER_ID:-unset}']
    # The bank creates its secret at its first start. Until then this process exits, and is restarted.
    depends_on: [bank]
    environment: { HTTP_ADDRESS: '10.79.0.21:7402' }
    networks: { railkv: { ipv4_address: 10.79.0.21 } }
    volumes:
      - ./site/cluster.yaml:/etc/railkv/cluster.yaml:ro
      - ./site/certs:/etc/railkv/certs:ro
      - ./site/fares:/etc/railkv/fares:ro
      - ./site/bank:/etc/railkv/bank:ro
  web:
    <<: *railkv
    command: [web, --config, /etc/railkv/cluster.yaml]
    environment: { HTTP_ADDRESS: '10.79.0.41:7502' }
    networks: { railkv: { ipv4_address: 10.79.0.41 } }
    volumes: ['./site/cluster.yaml:/etc/railkv/cluster.yaml:ro', './site/certs:/etc/railkv/certs:ro']
  # It takes no real money.
  bank:
    <<: *railkv
    command: [payments, sandbox, --directory, /etc/railkv/bank, --listen, '10.79.0.31:7600']
    healthcheck: { disable: true }
    networks: { railkv: { ipv4_address: 10.79.0.31 } }
    volumes: ['./site/bank:/etc/railkv/bank']
