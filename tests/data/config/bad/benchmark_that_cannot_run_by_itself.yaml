# benchmark_that_cannot_run_by_itself.yaml:3: benchmark.type: cannot run as a scheduled benchmark: the scale workload needs ops, the number of keys to write
benchmark:
  type: scale
  interval: 24h
