# bad_name.yaml:3: etcd.name: "prod eu" is not a valid name; use 1 to 63 letters, digits, dots, dashes and underscores
etcd:
  name: prod eu
  endpoints: [etcd1:2379]
