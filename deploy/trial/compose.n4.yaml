# A fourth node for the trial of compose.yaml. It joins the running cluster:
#   docker compose -f compose.yaml -f deploy/trial/compose.n4.yaml up -d
services:
  admin:
    environment:
      N4: ${N4:-n4}
  n4:
    image: railkv
    pull_policy: never
    depends_on: [admin]
    hostname: n4
    entrypoint: [railkv-trial]
    command: [run, n4, '${N4:-n4}']
    restart: on-failure:5
    stop_grace_period: 60s
    cap_drop: [ALL]
    security_opt: ['no-new-privileges:true']
    volumes: ['site:/site', 'n4:/var/lib/railkv']
    ports: ['127.0.0.1:7204:7201']

volumes:
  n4:
