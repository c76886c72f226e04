"""An S3 service on loopback that checks requests as AWS documents it: the signature, with all headers that it must cover, the hash and the
MD5 of the body, the region, and the session token. Its bucket has Object Lock, so an upload without a checksum is refused. It also issues
credentials as STS, the credentials service of a container, and the metadata service of an instance do."""

import base64
import functools
import hashlib
import hmac
import json
import socket
import sys
import threading
import time
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Callable, Dict, List, Optional, Tuple
from xml.etree import ElementTree
from xml.sax.saxutils import escape

REGION = "eu-test-1"
TOKEN = "1+/&="  # begins each continuation token: these characters need encoding in XML, URLs and signatures
Refusal = Tuple[int, str, str]


def _hmac(key: bytes, text: str) -> bytes:
    return hmac.new(key, text.encode(), hashlib.sha256).digest()


def _etag(body: bytes) -> str:
    return f'"{hashlib.md5(body).hexdigest()}"'


class _Server(ThreadingHTTPServer):
    # With the default of 5, the kernel drops simultaneous connections, and their clients wait for a second.
    request_queue_size = 128

    def handle_error(self, request: object, client_address: object) -> None:
        # Clients that were interrupted do not read the answer.
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(request, client_address)


class S3Service:
    def __init__(self, bucket: str = "backups") -> None:
        self.bucket = bucket
        self.objects: Dict[str, bytes] = {}
        self.etag = functools.cache(_etag)  # a real service does not read its objects to list them
        self.uploads: Dict[str, Tuple[str, Dict[int, bytes]]] = {}  # key and parts by id
        self.accounts = {"KEY": ("secret", "")}  # secret and session token by access key
        self.issued = 0  # requests for credentials
        self.requests: List[str] = []
        self.refuse: Callable[[str, str], Optional[Refusal]] = lambda method, key: None
        self.broken_connections = 0  # the next requests that are cut off in their body
        self.delay = 0.0
        self.page_size = 2  # so that each list has several pages

        class Handler(_Handler):
            service = self
        self.server = _Server(("127.0.0.1", 0), Handler)
        self.server.daemon_threads = True
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        self.port = self.server.server_port
        self.url = f"http://127.0.0.1:{self.port}"

    def issue(self, name: str) -> Dict[str, str]:
        self.issued += 1
        self.accounts[name] = (f"secret of {name}", f"token+of/{name}=")
        expires = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3600))
        return {"AccessKeyId": name, "SecretAccessKey": self.accounts[name][0], "Token": self.accounts[name][1], "Expiration": expires}

    def names(self) -> List[str]:
        return sorted(self.objects)


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    service: S3Service

    def log_message(self, *_: object) -> None:
        pass

    # The answer to a client that waits for "100 Continue" before it sends a part.
    def handle_expect_100(self) -> bool:
        refusal = self.service.refuse(self.command, self.key())
        if refusal:
            self.close_connection = True
            self.fail(*refusal)
            return False
        return super().handle_expect_100()

    def key(self) -> str:
        path = urllib.parse.unquote(urllib.parse.urlsplit(self.path).path)
        if not self.headers["host"].startswith(self.service.bucket + "."):
            path = path[len(self.service.bucket) + 1:] if path.startswith(f"/{self.service.bucket}/") else "/no bucket"
        return path[1:]

    def answer(self, status: int, text: bytes = b"", **headers: str) -> None:
        self.send_response(status)
        for name, value in {**headers, "Content-Length": str(len(text))}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        self.wfile.write(text)

    def fail(self, status: int, code: str, message: str, more: str = "") -> None:
        self.answer(status, f"<Error><Code>{code}</Code><Message>{message}</Message>{more}</Error>".encode())

    def fault(self, body: bytes) -> Optional[Tuple[int, str, str, str]]:
        """Why the request is not accepted."""
        fields = dict(part.strip().split("=", 1) for part in self.headers.get("authorization", "").partition(" ")[2].split(",") if "=" in part)
        if not fields:
            return 403, "AccessDenied", "Access Denied", ""
        access, date, region, name, kind = fields["Credential"].split("/")
        if region != REGION:
            return 400, "AuthorizationHeaderMalformed", f"the region '{region}' is wrong; expecting '{REGION}'", f"<Region>{REGION}</Region>"
        if access not in self.service.accounts:
            return 403, "InvalidAccessKeyId", "The AWS Access Key Id you provided does not exist in our records.", ""
        secret, token = self.service.accounts[access]
        if self.headers.get("x-amz-security-token", "") != token:
            return 403, "InvalidToken", "The provided token is malformed or otherwise invalid.", ""
        signed = fields["SignedHeaders"].split(";")
        if [each for each in signed if each not in self.headers]:
            return 403, "SignatureDoesNotMatch", "A signed header is missing.", ""
        if [each for each in map(str.lower, self.headers) if (each.startswith("x-amz-") or each == "host") and each not in signed]:
            return 403, "AccessDenied", "There were headers present in the request which were not signed", ""
        parts = urllib.parse.urlsplit(self.path)
        query = sorted(urllib.parse.parse_qsl(parts.query, keep_blank_values=True))
        digest = self.headers["x-amz-content-sha256"]
        canonical = "\n".join([
            self.command, parts.path, "&".join(f"{urllib.parse.quote(k, safe='-_.~')}={urllib.parse.quote(v, safe='-_.~')}" for k, v in query),
            *(f"{each}:{' '.join(self.headers[each].split())}" for each in signed), "", ";".join(signed), digest])
        text = "\n".join(["AWS4-HMAC-SHA256", self.headers["x-amz-date"], f"{date}/{region}/{name}/{kind}",
                          hashlib.sha256(canonical.encode()).hexdigest()])
        key = _hmac(_hmac(_hmac(_hmac(b"AWS4" + secret.encode(), date), region), name), kind)
        if not hmac.compare_digest(_hmac(key, text).hex(), fields["Signature"]):
            return 403, "SignatureDoesNotMatch", "The request signature we calculated does not match the signature you provided.", ""
        if digest not in ("UNSIGNED-PAYLOAD", hashlib.sha256(body).hexdigest()):
            return 400, "XAmzContentSHA256Mismatch", "The provided 'x-amz-content-sha256' header does not match what was computed.", ""
        if self.command != "PUT" and parts.query != "delete=":
            return None
        if "content-md5" not in self.headers:
            return 400, "InvalidRequest", "Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock parameters", ""
        if base64.b64decode(self.headers["content-md5"]) != hashlib.md5(body).digest():
            return 400, "BadDigest", "The Content-MD5 you specified did not match what we received.", ""
        return None

    def serve(self) -> None:
        service = self.service
        if service.broken_connections > 0 and self.command == "PUT":
            service.broken_connections -= 1
            self.rfile.read(1_000)
            self.connection.shutdown(socket.SHUT_RDWR)
            self.close_connection = True
            return
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        time.sleep(service.delay)
        service.requests.append(f"{self.command} {self.path}")
        if self.path.startswith("/credentials/"):
            self.issue_credentials(body)
            return
        fault = self.fault(body)
        refusal = service.refuse(self.command, self.key())
        if fault or refusal:
            self.fail(*(fault or refusal or ()))
            return
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(self.path).query, keep_blank_values=True))
        getattr(self, f"on_{self.command.lower()}")(self.key(), query, body)

    do_GET = do_PUT = do_POST = do_DELETE = serve

    def on_get(self, key: str, query: Dict[str, str], _: bytes) -> None:
        service = self.service
        if "uploads" in query:
            found = [f"<Upload><Key>{escape(name)}</Key><UploadId>{id}</UploadId></Upload>"
                     for id, (name, _parts) in service.uploads.items() if name.startswith(query["prefix"])]
            self.answer(200, f"<ListMultipartUploadsResult>{''.join(found)}</ListMultipartUploadsResult>".encode())
        elif "list-type" in query:
            rest = [name for name in service.names() if name.startswith(query["prefix"]) and name > query.get("continuation-token", "").removeprefix(TOKEN)]
            folders: List[str] = []
            if "delimiter" in query:
                deeper = [name for name in rest if query["delimiter"] in name[len(query["prefix"]):]]
                folders = sorted({name[:name.index(query["delimiter"], len(query["prefix"])) + 1] for name in deeper})
                rest = sorted(set(rest) - set(deeper))
            text = "".join(f"<Contents><Key>{escape(name)}</Key><ETag>{escape(service.etag(service.objects[name]))}</ETag><Size>{len(service.objects[name])}</Size></Contents>"
                           for name in rest[:service.page_size])
            text += "".join(f"<CommonPrefixes><Prefix>{escape(name)}</Prefix></CommonPrefixes>" for name in folders)
            if len(rest) > service.page_size:
                text += f"<NextContinuationToken>{escape(TOKEN + rest[service.page_size - 1])}</NextContinuationToken>"
            self.answer(200, f"<ListBucketResult>{text}</ListBucketResult>".encode())
        elif key not in service.objects:
            self.fail(404, "NoSuchKey", "The specified key does not exist.")
        elif "range" in self.headers:
            first, last = map(int, self.headers["range"][len("bytes="):].split("-"))
            self.answer(206, service.objects[key][first:last + 1])
        else:
            self.answer(200, service.objects[key], ETag=service.etag(service.objects[key]))

    def on_put(self, key: str, query: Dict[str, str], body: bytes) -> None:
        if "uploadId" not in query:
            self.service.objects[key] = body
        elif query["uploadId"] in self.service.uploads:
            self.service.uploads[query["uploadId"]][1][int(query["partNumber"])] = body
        else:
            self.fail(404, "NoSuchUpload", "The specified upload does not exist.")
            return
        self.answer(200, ETag=_etag(body))

    def on_post(self, key: str, query: Dict[str, str], body: bytes) -> None:
        service = self.service
        if "delete" in query:
            names = [each.text or "" for each in ElementTree.fromstring(body).iter("Key")]
            refused = [name for name in names if service.refuse("DELETE", name)]
            for name in set(names) - set(refused):
                service.objects.pop(name, None)
            errors = "".join(f"<Error><Key>{escape(name)}</Key></Error>" for name in refused)
            self.answer(200, f"<DeleteResult>{errors}</DeleteResult>".encode())
        elif "uploads" in query:
            id = f"upload/{len(service.requests)}+"
            service.uploads[id] = (key, {})
            self.answer(200, f"<InitiateMultipartUploadResult><UploadId>{id}</UploadId></InitiateMultipartUploadResult>".encode())
        elif query["uploadId"] not in service.uploads:
            self.fail(404, "NoSuchUpload", "The specified upload does not exist.")
        else:
            parts = service.uploads.pop(query["uploadId"])[1]
            service.objects[key] = b"".join(parts[number] for number in sorted(parts))
            self.answer(200, b"<CompleteMultipartUploadResult></CompleteMultipartUploadResult>")

    def on_delete(self, key: str, query: Dict[str, str], _: bytes) -> None:
        if "uploadId" in query:
            self.service.uploads.pop(query["uploadId"], None)
        else:
            self.service.objects.pop(key, None)
        self.answer(204)

    def issue_credentials(self, body: bytes) -> None:
        service, path = self.service, self.path[len("/credentials"):]
        form = dict(urllib.parse.parse_qsl(body.decode()))
        if path == "/sts/" and form.get("WebIdentityToken") == "identity" and form["Action"] == "AssumeRoleWithWebIdentity":
            keys = service.issue(form["RoleArn"].rpartition("/")[2])
            keys["SessionToken"] = keys.pop("Token")
            text = "".join(f"<{name}>{value}</{name}>" for name, value in keys.items())
            self.answer(200, f"<AssumeRoleWithWebIdentityResponse><Credentials>{text}</Credentials></AssumeRoleWithWebIdentityResponse>".encode())
        elif path == "/container" and self.headers.get("authorization") == "pod":
            self.answer(200, json.dumps(service.issue("CONTAINER")).encode())
        elif path == "/instance/latest/api/token" and self.command == "PUT":
            self.answer(200, b"session")
        elif path.startswith("/instance/latest/meta-data/iam/security-credentials/") and self.headers.get("x-aws-ec2-metadata-token") == "session":
            role = path.rpartition("/")[2]
            self.answer(200, json.dumps({"Code": "Success", **service.issue("INSTANCE")}).encode() if role == "backups" else b"backups")
        else:
            service.issued += 1
            self.fail(403, "AccessDenied", "no credentials for you")
