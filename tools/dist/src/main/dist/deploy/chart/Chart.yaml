apiVersion: v2
name: kringle
description: A ring of Kringle nodes, with TLS between the nodes and tokens for clients.
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.25.0-0"
