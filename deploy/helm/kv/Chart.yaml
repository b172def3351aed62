apiVersion: v2
name: kv
description: An etcd-compatible key-value store whose members join and repair the cluster themselves
version: 0.9.0
