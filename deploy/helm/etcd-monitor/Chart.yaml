apiVersion: v2
name: etcd-monitor
description: Monitors the etcd cluster of a Kubernetes control plane, or any other etcd cluster
type: application
version: 0.12.0
appVersion: 0.12.0
kubeVersion: ">=1.25.0-0"
keywords: [etcd, monitoring, alerting]
