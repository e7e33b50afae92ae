# The cluster file for compose.yaml. Relative paths are relative to this file.
cluster: { name: look, replicas: 3, ackQuorum: 2 }
security:
  peer: { ca: certs/peer-ca.crt, cert: 'certs/{node}.peer.crt', key: 'certs/{node}.peer.key' }
  client: { ca: certs/client-ca.crt, cert: 'certs/{node}.client.crt', key: 'certs/{node}.client.key' }
  tokens: certs/token.pub
dataDirectory: data
nodes:
  - { id: n1, peer: '10.79.0.11:7101', client: '10.79.0.11:7201', http: '10.79.0.11:7301', zone: a, host: m1 }
  - { id: n2, peer: '10.79.0.12:7101', client: '10.79.0.12:7201', http: '10.79.0.12:7301', zone: b, host: m2 }
  - { id: n3, peer: '10.79.0.13:7101', client: '10.79.0.13:7201', http: '10.79.0.13:7301', zone: c, host: m3 }
services:
  client: '10.79.0.21:7401'
  http: '10.79.0.21:7402'
  cert: certs/services.crt
  fares: fares
  bank: { address: 'http://10.79.0.31:7600', secret: bank/secret }
  console: true
web:
  shop: '10.79.0.41:7500'
  console: '10.79.0.41:7501'
  http: '10.79.0.41:7502'
  publicUrl: 'https://10.79.0.41:7500'
  consoleUrl: 'https://10.79.0.41:7501'
  # For evaluation, HTTPS reuses the shop's certificate. In production, use one from a public CA.
  cert: certs/shop.crt
  key: certs/shop.key
