# Watches a folder with python3-etcd3 and previous values from a revision on, and prints each key until the key "end".
# usage: watcher.py HOST:PORT FOLDER REVISION
import sys

import etcd3

address, folder, revision = sys.argv[1:]
host, port = address.split(':')
client = etcd3.client(host, int(port), grpc_options=[('grpc.enable_http_proxy', 0)])
events, cancel = client.watch_prefix(folder, start_revision=int(revision), prev_kv=True)
for event in events:
    print(event.key.decode())
    if event.key.decode() == folder + 'end':
        cancel()
