# password_file_missing.yaml:5: etcd.password_file: the file was not found; set its path, or put the secret itself in `password`
etcd:
  endpoints: [etcd1:2379]
  user: root
  password_file: /nonexistent/etcd-password
