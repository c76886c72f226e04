# ctest reads this file before it starts any test. The commands under test must not find the monitor that the developer has logged in to.
set(ENV{ETCD_MONITOR_LOGIN_FILE} /dev/null/login.json)
