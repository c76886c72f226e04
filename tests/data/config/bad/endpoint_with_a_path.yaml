# endpoint_with_a_path.yaml:5: etcd.endpoints[1]: endpoint "http://etcd2:2379/v3": it has a path; use host:port, http://host:port or https://host:port (IPv6 in brackets: [::1]:2379)
etcd:
  endpoints:
    - etcd1:2379
    - http://etcd2:2379/v3
