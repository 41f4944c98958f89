apiVersion: v2
name: weaved
description: weaved as the pod network of a Kubernetes cluster
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.24.0-0"
keywords: [cni, network, network-policy, weave]
