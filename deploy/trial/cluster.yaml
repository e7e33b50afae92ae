# The cluster file of the trial in compose.yaml. Each container is one machine of `railkv deploy`. trial.sh appends the nodes.
cluster: { name: trial, sales: paid }
logLevel: warn
services:
  fares: /opt/railkv/examples/sample-fares
  rules: /opt/railkv/examples/sample-rules.yaml
  console: true
web:
  publicUrl: https://localhost:7500
  consoleUrl: https://localhost:7501
  staffUrl: https://localhost:7503
deploy:
  noBackup: true
  # Clients on the host dial the published ports.
  certificateHosts: [localhost, 127.0.0.1]
  services:
    - { host: services, client: 'services:7401', http: 'services:7402' }
  gateways:
    - { host: web, shop: '0.0.0.0:7500', console: '0.0.0.0:7501', staff: '0.0.0.0:7503', http: 'web:7502' }
  bank: { host: bank, listen: 'bank:7600', publicUrl: 'http://localhost:7600' }
  timetable: { host: timetable, feed: /opt/railkv/examples/sample-feed, days: 14, layout: /opt/railkv/examples/layouts/china-high-speed.yaml }
