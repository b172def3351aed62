"""A thousand mixed calls over one channel of grpcio, which lives through a restart of the server.
usage: mixed.py HOST:PORT [CA_FILE]      prints "half" and continues when the server has been restarted"""
import queue
import sys
import time

import grpc


def message(*fields: tuple[int, bytes]) -> bytes:
    """A protobuf message of fields that are bytes or messages."""
    def size(count: int) -> bytes:
        return bytes([count]) if count < 128 else bytes([count & 127 | 128]) + size(count >> 7)

    return b"".join(bytes([number << 3 | 2]) + size(len(content)) + content for number, content in fields)


def unary(method: str) -> grpc.UnaryUnaryMultiCallable:
    return channel.unary_unary(f"/etcdserverpb.KV/{method}")


def watch() -> tuple[queue.Queue, grpc.Call]:
    """Watches all keys that begin with "py/"."""
    requests = queue.Queue()
    requests.put(message((1, message((1, b"py/"), (2, b"py0")))))
    changes = channel.stream_stream("/etcdserverpb.Watch/Watch")(iter(requests.get, None), wait_for_ready=True)
    next(changes)
    return requests, changes


def call_often() -> None:
    requests, changes = watch()
    for i in range(125):
        key, value = b"py/%d" % (i % 50), b"%d," % i * (30_000 if i % 50 == 7 else 1)
        zipped = grpc.Compression.Gzip if i % 3 == 0 else None
        put(message((1, key), (2, value)), compression=zipped)
        assert value in next(changes), f"change {i}"
        assert value in get(message((1, key)), timeout=30), f"value {i}"
        given_up = put.future(message((1, b"given up"), (2, value)), timeout=None if i % 2 else 0.0001)
        if i % 2:
            given_up.cancel()
        written = txn(message((2, message((2, message((1, b"txn"), (2, value))))), (2, message((1, message((1, b"txn")))))))
        assert value in written, f"transaction {i}"
    changes.cancel()
    requests.put(None)


def answers(wait_for_ready: bool) -> bool:
    try:
        get(message((1, b"py/1")), wait_for_ready=wait_for_ready)
        return True
    except grpc.RpcError as error:
        assert error.code() == grpc.StatusCode.UNAVAILABLE, error
        return False


address, *authority = sys.argv[1:]
options = [("grpc.max_receive_message_length", -1), ("grpc.initial_reconnect_backoff_ms", 100)]
if authority:
    with open(authority[0], "rb") as file:
        channel = grpc.secure_channel(address, grpc.ssl_channel_credentials(file.read()), options)
else:
    channel = grpc.insecure_channel(address, options)
put, get, txn = unary("Put"), unary("Range"), unary("Txn")
call_often()
print("half", flush=True)
while answers(wait_for_ready=False):
    pass
# grpcio connects only while a call is waiting.
while not answers(wait_for_ready=True):
    time.sleep(0.1)
call_often()
print("done")
