# A railkv cluster. `npm start` runs all of its nodes on this machine. On several machines, each one runs
# `railkv serve --config cluster.yaml --node ID`. This file only bootstraps a cluster: after that, the replicated state takes precedence.
cluster:
  name: railkv-local
  replicas: 3 # replicas of each line
  ackQuorum: 2 # how many replicas must have a sale on disk before it is acknowledged
insecure: true # plaintext, on loopback only
dataDirectory: .railkv/data # each node has its own subdirectory
nodes:
  - { id: n1, peer: 127.0.0.1:7101, client: 127.0.0.1:7201, http: 127.0.0.1:7301, zone: a }
  - { id: n2, peer: 127.0.0.1:7102, client: 127.0.0.1:7202, http: 127.0.0.1:7302, zone: b }
  - { id: n3, peer: 127.0.0.1:7103, client: 127.0.0.1:7203, http: 127.0.0.1:7303, zone: c }
