#!/usr/bin/python3
"""Mail servers with aiosmtpd, with and without TLS and logins.

smtp_server.py CERTIFICATE KEY PASSWORD

Prints one line of JSON with the ports: "starttls" (login required, after STARTTLS), "open" (STARTTLS, no login), "implicit"
(TLS from the start, login required), "bare" (no TLS at all), "silent" (accepts connections, and sends nothing). Then prints
a line for each accepted mail: {"server", "hello", "from", "to", "user", "tls", "data"}. Refuses recipients unknown@… for good, later@…
temporarily, and the data of senders spam@…. Serves until its standard input ends.

"oauth2" is like "starttls", but accepts only XOAUTH2, as Exchange Online does. "issuer" is its token endpoint (HTTPS), for the
client "app" with PASSWORD as secret. Tokens are valid for an hour, and a mail from revoke@… revokes them; "token" in the line
of a mail has the number of the token. The user "echo" is refused with a quote of its password, and "challenged" as by Dovecot.
"""

import asyncio
import base64
import json
import socket
import ssl
import sys
import threading
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from aiosmtpd.smtp import SMTP, AuthResult


class Issuer(BaseHTTPRequestHandler):
    secret = ""
    issued = 0
    tokens = {}  # their numbers

    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["content-length"])).decode()))
        if form == {"grant_type": "client_credentials", "client_id": "app", "client_secret": self.secret, "scope": "https://mail/.default"}:
            Issuer.issued += 1
            # As long as those of Microsoft, which do not fit into the line of an SMTP command.
            token = f"{Issuer.issued}.{'t' * 1500}"
            self.tokens[token] = Issuer.issued
            status, answer = 200, {"token_type": "Bearer", "expires_in": 3599, "access_token": token}
        else:
            status, answer = 401, {"error": "invalid_client", "error_description": "Invalid client secret provided."}
        self.send_response(status)
        self.send_header("Content-Length", str(len(json.dumps(answer))))
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    def log_message(self, *_):
        pass


class Handler:
    def __init__(self, name):
        self.name = name

    async def handle_RCPT(self, _server, _session, envelope, address, _options):
        if address.startswith("unknown@"):
            return "550 no such user"
        if address.startswith("later@"):
            return "451 come again"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, _server, session, envelope):
        if envelope.mail_from.startswith("spam@"):
            return "554 we do not like it"
        login = session.auth_data.decode() if session.auth_data else ""
        print(json.dumps({"server": self.name, "hello": session.host_name, "from": envelope.mail_from, "to": envelope.rcpt_tos, "user": login,
                          "tls": session.ssl is not None, "data": envelope.content.decode(),
                          "token": getattr(session, "token", None)}), flush=True)
        if envelope.mail_from.startswith("revoke@"):
            Issuer.tokens.clear()
        return "250 taken"


class OAuth2Handler(Handler):
    async def auth_XOAUTH2(self, server, _arguments):
        user, bearer, *_ = (await server.challenge_auth("")).decode().split("\x01")
        server.session.token = Issuer.tokens.get(bearer.removeprefix("auth=Bearer "))
        if user == "user=monitor" and server.session.token:
            return AuthResult(success=True, auth_data=b"monitor")
        if user == "user=challenged":
            await server.challenge_auth('{"status":"401"}')
        return AuthResult(success=False, handled=False, message="535-5.7.3 Authentication unsuccessful.\r\n535 5.7.3 Ask your administrator.")


class LongLines(SMTP):
    line_length_limit = 12288  # RFC 4954, for the lines of a login


def authenticator(password):
    def check(_server, _session, _envelope, _mechanism, data):
        if data.login == b"echo":
            quote = base64.b64encode(b"\0echo\0" + data.password).decode()
            return AuthResult(success=False, handled=False, message=f"535 5.7.8 {quote} is wrong")
        good = data.login == b"monitor" and data.password == password.encode()
        return AuthResult(success=good, handled=good, auth_data=data.login)
    return check


def refuse_passwords(*_):
    return AuthResult(success=False, handled=False, message="550 5.7.30 Basic authentication is not supported for Client Submission.")


async def main():
    certificate, key, password = sys.argv[1:4]
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(certificate, key)
    loop = asyncio.get_running_loop()
    login = {"authenticator": authenticator(password), "auth_required": True}
    kinds = {
        "starttls": (None, {"tls_context": context, "require_starttls": True, "auth_require_tls": True, **login}),
        "open": (None, {"tls_context": context}),
        "implicit": (context, {"auth_require_tls": False, **login}),
        "bare": (None, {}),
        "oauth2": (None, {"tls_context": context, "require_starttls": True, "authenticator": refuse_passwords, "auth_required": True}),
    }
    ports = {}
    for name, (tls, options) in kinds.items():
        handler = (OAuth2Handler if name == "oauth2" else Handler)(name)
        server = await loop.create_server(lambda handler=handler, options=options: LongLines(handler, loop=loop, **options),
                                          "127.0.0.1", 0, ssl=tls)
        ports[name] = server.sockets[0].getsockname()[1]
    Issuer.secret = password
    issuer = ThreadingHTTPServer(("127.0.0.1", 0), Issuer)
    issuer.socket = context.wrap_socket(issuer.socket, server_side=True)
    threading.Thread(target=issuer.serve_forever, daemon=True).start()
    ports["issuer"] = issuer.server_port
    silent = socket.create_server(("127.0.0.1", 0))
    ports["silent"] = silent.getsockname()[1]
    print(json.dumps(ports), flush=True)
    await loop.run_in_executor(None, sys.stdin.read)


if __name__ == "__main__":
    asyncio.run(main())
