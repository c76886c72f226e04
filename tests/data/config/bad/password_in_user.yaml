# password_in_user.yaml:4: etcd.user: must contain only the user name; set the password in `password`
etcd:
  endpoints: [etcd1:2379]
  user: root:s3cret
