# The faults that the product has today. Tests accept exactly these, and fail if one of them no longer occurs.
# docs/development/testing.md ("Known faults") explains the fields.

# `check` and the monitor give different results in a recorded story (tests/replay).
check:
  - story: large-reads
    from: 137
    until: 172
    differences:
      - check says "healthy, etcd3 serving, etcd1 serving, etcd2 serving", the monitor "healthy, etcd3 slow, etcd1 serving, etcd2 serving"
      - check misses HighLatency etcd1
      - check misses HighLatency etcd2
      - check misses HighLatency etcd3
    user_sees: &latency_lags For about 30 s after reads are fast again, the monitor still reports them as slow, while `check` does not.
  - story: little-cpu
    from: 109
    until: 139
    differences: [check misses HighLatency etcd2, check misses HighLatency etcd3]
    user_sees: *latency_lags
  - story: slow-disk
    from: 136
    until: 166
    differences: [check misses HighLatency etcd1, check misses HighLatency etcd2, check misses HighLatency etcd3]
    user_sees: *latency_lags
  - story: link-cut
    from: 84
    until: 93
    differences:
      - check says "healthy, etcd3 serving, etcd1 serving, etcd2 slow", the monitor "unhealthy, etcd3 serving, etcd1 serving, etcd2 failing"
    user_sees: &recovery_lags After a member starts or a link is repaired, `check` may say "Healthy" some seconds before the monitor does.
  - story: member-replace
    from: 40
    until: 46
    differences:
      - >-
        check says "healthy, etcd1 out_of_reach, etcd3 serving, etcd2 serving, http://localhost:12379 unknown",
        the monitor "unhealthy, etcd1 unknown, etcd3 serving, etcd2 serving, http://localhost:12379 unknown"
      - >-
        check says "Healthy. MemberUnreachable etcd1: etcd1 is up: its peers can reach it. This monitor cannot resolve its host name:
        add a reachable address for the member to this monitor's endpoints.",
        the monitor "One member may be down. MemberUnreachable etcd1: Start etcd1, and do not restart anything else.
        A stopped container loses its DNS name. If etcd is running, check DNS. Run the command in the directory of the Compose file.
        Without Compose, leave out `compose`."
    user_sees: *recovery_lags
  - story: quorum-lost
    from: 38
    until: 72
    differences:
      - check says "unhealthy, etcd1 unknown, etcd2 failing, etcd3 unknown", the monitor "unhealthy, etcd1 down, etcd2 failing, etcd3 down"
    user_sees: &missed_the_stop >-
      If most containers or pods have stopped, `check` reports their state as unknown, while a monitor that saw them stop reports them as down.
      If all have stopped, the status of `check` is unknown too.
  - story: total-loss
    from: 75
    until: 129
    differences:
      - >-
        check says "unknown, etcd1 unknown, etcd2 unknown, etcd3 unknown, http://etcd.default.svc.test:2379 down",
        the monitor "unhealthy, etcd1 down, etcd2 down, etcd3 down, http://etcd.default.svc.test:2379 down"
      - check misses QuorumLost
    user_sees: *missed_the_stop
  - story: monitor-cut-off
    from: 48
    until: 110
    differences:
      - check says "unhealthy, etcd3 serving, etcd1 serving, etcd2 unknown", the monitor "healthy, etcd3 serving, etcd1 serving, etcd2 out_of_reach"
      - >-
        check says "One more failure may stop the cluster. MemberUnreachable etcd2: Start the host of etcd2 or repair its network, then start etcd there.
        Do not restart anything else.",
        the monitor "The monitor cannot reach etcd2. MemberUnreachable etcd2: etcd2 is up: its peers can reach it.
        Repair the network between this monitor and etcd2, and do not restart it."
    harmless: The recording has a page of metrics every 10 s. A real check reads one every 2 s while a member is silent, and two of them decide.

# A message of the simulated week is false, missing or superfluous (tests/week).
week:
  - mistake: 'nothing new: Network fault in {shop}: {s3} may be cut off from the leader {s1}'
    seeds: [8776]
    user_sees: While a member is down, the monitor cannot see its cut links. A partition that outlasts that time may be paged again.

  - mistake: 'untrue: The disk of {s1} of {shop} is slow: p99 fsync latency is {1.9 s} (limit {1 s})'
    seeds: [7149]
    user_sees: &repaired_disk For up to two minutes after a slow disk is repaired, a notification may still name it.
  - mistake: 'untrue: It is the leader, so it delays all writes'
    seeds: [13072]
    user_sees: *repaired_disk
  - mistake: 'untrue: Possible cause: The disks of {s1 and s2} are slow'
    seeds: [12251, 16905, 26939]
    user_sees: *repaired_disk

  - mistake: 'untrue: The diagnosis has changed since the last notification'
    seeds: [23916]
    user_sees: If a second disk becomes slow just before an outage, it is found only afterwards, and notified as a changed diagnosis.

  - mistake: 'no end: some requests fail'
    seeds: [21508, 28651]
    user_sees: &stopped_twice A member that you stop twice within a few minutes is reported as one that keeps exiting.
  - mistake: 'untrue: Find out why etcd on {s3} keeps exiting'
    seeds: [11762, 16350, 18906, 21508, 24533, 28651]
    user_sees: *stopped_twice

# A cell on real servers breaks a rule of the oracle (tests/matrix).
matrix:
  - violation: '^cause: the API blames disk .*has stalled'
    overlapping: ["*/link-cut", "*/large-packets"]
    user_sees: If a link works in only one direction, the diagnosis may briefly blame a stalled disk.
  - violation: '^consistent: the incident page has an outage of .* at least'
    overlapping: ["*/large-packets"]
    user_sees: If writes hang while reads work, the outage is detected after 10 s or more, and its reported duration is too short.
