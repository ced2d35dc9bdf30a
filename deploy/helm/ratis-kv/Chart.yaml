apiVersion: v2
name: ratis-kv
description: An ordered, multi-version key-value store with queues, replicated by Raft
type: application
version: 0.9.0-SNAPSHOT
appVersion: 0.9.0-SNAPSHOT
kubeVersion: ">=1.30.0-0"
