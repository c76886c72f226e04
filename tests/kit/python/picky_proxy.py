#!/usr/bin/python3
"""A gRPC proxy before an etcd that refuses some requests, as other versions of etcd do.

picky_proxy.py HOST:PORT REFUSAL…    REFUSAL: METHOD=CODE, such as Status=PERMISSION_DENIED. With METHOD=CODE/HEX,
it refuses only requests without these bytes. METHOD=UNKNOWN_USER refuses requests without a token, as etcd 3.6 does if the name in the client
certificate is not a user. METHOD=ROOT_ONLY refuses users without the root role.
Prints one line of JSON, {"grpc": PORT}. Serves until its standard input ends.
"""

import sys

import grpc
from bad_grpc_server import serve


class Proxy(grpc.GenericRpcHandler):
    def __init__(self, target, refusals):
        self.channel = grpc.insecure_channel(target)
        self.refusals = {}
        self.need_token = set()
        self.need_root = set()
        for refusal in refusals:
            method, _, how = refusal.partition("=")
            if how == "UNKNOWN_USER":
                self.need_token.add(method)
                continue
            if how == "ROOT_ONLY":
                self.need_root.add(method)
                continue
            code, _, missing = how.partition("/")
            self.refusals[method] = (grpc.StatusCode[code], bytes.fromhex(missing))

    def service(self, details):
        method = details.method.rsplit("/", 1)[1]
        code, missing = self.refusals.get(method, (None, b""))
        token = [entry for entry in details.invocation_metadata if entry.key == "token"]

        def answer(request, context):
            if code and not (missing and missing in request):
                context.abort(code, "refused by the proxy")
            if method in self.need_token and not token:
                context.abort(grpc.StatusCode.FAILED_PRECONDITION, "etcdserver: user name not found")
            try:
                if method in self.need_root:
                    self.channel.unary_unary("/etcdserverpb.Auth/UserList")(b"", timeout=context.time_remaining(), metadata=token)
                return self.channel.unary_unary(details.method)(request, timeout=context.time_remaining(), metadata=token)
            except grpc.RpcError as error:
                return context.abort(error.code(), error.details())

        return grpc.unary_unary_rpc_method_handler(answer)


if __name__ == "__main__":
    serve(Proxy(sys.argv[1], sys.argv[2:]))
