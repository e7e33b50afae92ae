apiVersion: v2
name: railkv
description: A Raft-replicated ticket store, with its order services and its shop
type: application
version: 0.11.0
appVersion: 0.11.0
kubeVersion: '>=1.27.0-0'
