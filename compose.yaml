# A trial of railkv on one machine: three nodes, the services, a sandbox bank and the gateway, with a sample timetable on sale.
#   sh deploy/trial/name.sh && docker compose up
# docs/containers.md has the next steps. This is no production set-up, because the containers share one disk and can read each
# other's keys, and because the bank takes no real money. For production, follow docs/deploy.md.
name: '${COMPOSE_PROJECT_NAME:?run sh deploy/trial/name.sh once, which gives the trial of this checkout a name of its own}'

x-container: &container
  image: railkv
  # Only admin builds the image, because concurrent builds of one tag can fail.
  pull_policy: never
  depends_on: [admin]
  entrypoint: [railkv-trial]
  # The number is limited, because a restart cannot help a node that has lost its volume or was removed.
  restart: on-failure:5
  stop_grace_period: 60s
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  healthcheck: { test: [CMD, railkv-trial, health], interval: 10s, timeout: 10s, start_period: 5m }

# The tmpfs keeps the image's VOLUME from leaving an anonymous volume behind.
x-stateless: &stateless
  <<: *container
  tmpfs: [/var/lib/railkv]
  volumes: ['site:/site']
  # No load balancer has to notice a shutdown, so Ctrl-C need not wait.
  environment: { RAILKV_SHUTDOWN_DELAY: 0s }

services:
  # This container runs `railkv deploy`, prints the links, and stays for your commands. Only it has the CAs' keys.
  admin:
    <<: *container
    build:
      context: .
      dockerfile: deploy/Containerfile
      args: { NODE_IMAGE: '${NODE_IMAGE:-docker.io/library/node:26-slim}' }
    depends_on: []
    command: [admin]
    environment:
      # The id of the node in each container. To replace a node whose volume is lost, set another id in the file .env.
      N1: ${N1:-n1}
      N2: ${N2:-n2}
      N3: ${N3:-n3}
      RAILKV_CLUSTER: n1:7201,n2:7201,n3:7201
      RAILKV_CA: /site/operator/certs/client-ca.crt
      RAILKV_CERT: /site/operator/certs/operator.crt
      # Payment links lead to the published port, which this container cannot reach.
      RAILKV_ADDRESS_MAP: localhost:7600=bank:7600
      no_proxy: '*'
    volumes: ['site:/site', 'authority:/site/authority', 'operator:/site/operator', 'admin:/var/lib/railkv']
  n1:
    <<: *container
    hostname: n1
    command: [run, n1, '${N1:-n1}']
    volumes: ['site:/site', 'n1:/var/lib/railkv']
    ports: ['127.0.0.1:7201:7201']
  n2:
    <<: *container
    hostname: n2
    command: [run, n2, '${N2:-n2}']
    volumes: ['site:/site', 'n2:/var/lib/railkv']
    ports: ['127.0.0.1:7202:7201']
  n3:
    <<: *container
    hostname: n3
    command: [run, n3, '${N3:-n3}']
    volumes: ['site:/site', 'n3:/var/lib/railkv']
    ports: ['127.0.0.1:7203:7201']
  services:
    <<: *stateless
    hostname: services
    command: [run, services]
    ports: ['127.0.0.1:7401:7401']
  bank:
    <<: *stateless
    hostname: bank
    command: [run, bank]
    volumes: ['site:/site', 'bank:/var/lib/railkv-bank']
    ports: ['127.0.0.1:7600:7600']
  web:
    <<: *stateless
    hostname: web
    command: [run, web]
    ports: ['127.0.0.1:7500:7500', '127.0.0.1:7501:7501', '127.0.0.1:7503:7503']
  timetable:
    <<: *stateless
    hostname: timetable
    command: [run, timetable]

volumes:
  # The folders that `railkv deploy` writes for the containers, the CAs with the secrets, and the operator's credentials.
  site:
  authority:
  operator:
  # The files that your commands write, and the data of the nodes and the bank.
  admin:
  n1:
  n2:
  n3:
  bank:
