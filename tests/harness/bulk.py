"""Writes much to etcd quickly: many keys, or large values."""

from typing import Iterable, List

import grpc


def field(number: int, body: bytes) -> bytes:
    """Of protobuf, with a length."""
    head, size = bytearray([number << 3 | 2]), len(body)
    while size > 127:
        head.append(size & 127 | 128)
        size >>= 7
    return bytes(head) + bytes([size]) + body


def send(port: int, method: str, requests: Iterable[bytes]) -> None:
    with grpc.insecure_channel(f"127.0.0.1:{port}", options=[("grpc.enable_http_proxy", 0)]) as channel:
        call = channel.unary_unary(f"/etcdserverpb.KV/{method}")
        for request in requests:
            call(request, timeout=60)


def put_keys(port: int, keys: List[bytes], per_transaction: int = 128) -> None:
    def transaction(first: int) -> bytes:
        return b"".join(field(2, field(2, field(1, key) + field(2, b"v"))) for key in keys[first:first + per_transaction])
    send(port, "Txn", map(transaction, range(0, len(keys), per_transaction)))


def overwrite(port: int, key: bytes, value: bytes, times: int) -> None:
    send(port, "Put", (field(1, key) + field(2, value) for _ in range(times)))
