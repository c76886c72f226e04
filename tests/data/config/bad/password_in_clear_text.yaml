# password_in_clear_text.yaml:4: api.auth.enabled: passwords and tokens would cross the network in clear text, since the API listens on 0.0.0.0 without TLS: set `api.tls.cert_file` and `key_file`, or `api.host` to 127.0.0.1, or `api.auth.allow_plain_http` if a proxy in front terminates TLS
api:
  auth:
    enabled: true
