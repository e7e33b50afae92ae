# Sells the sample railway with the sandbox bank. Up to five nodes fit on one machine with two cores.
acceptDataLoss: true
noBackup: true
config:
  logLevel: warn
  services:
    fares: /opt/railkv/examples/sample-fares
    rules: /opt/railkv/examples/sample-rules.yaml
    console: true
timetable: { feed: /opt/railkv/examples/sample-feed, days: 14, layout: /opt/railkv/examples/layouts/china-high-speed.yaml }
sandboxBank: { enabled: true }
nodes:
  resources: { requests: { cpu: 150m, memory: 512Mi }, limits: { memory: 1Gi } }
services:
  resources: { requests: { cpu: 100m, memory: 256Mi } }
shop:
  count: 1
  resources: { requests: { cpu: 100m, memory: 256Mi } }
