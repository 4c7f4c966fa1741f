package io.holdfast.cli.bench.load;

/** The metrics that a round can measure. */
public enum Metric {
  /** Operations, hand-offs or events per second. */
  RATE("rate", "/s", Better.MORE),
  /** {@link #RATE} as a fraction of the disk's raw fsync rate, measured just before. */
  OF_DISK("of the disk's rate", "×", Better.MORE),
  /** Median latency. */
  P50("p50", "µs", Better.LESS),
  /** 99th percentile of the latency. */
  P99("p99", "µs", Better.LESS),
  /** 99.9th percentile of the latency. */
  P999("p99.9", "µs", Better.LESS),
  /** The latencies of all rounds, from which {@link #P99} and {@link #P999} are taken. */
  SAMPLES("samples", "", Better.MORE),
  /** The puts per second of one caller in the first five seconds of a new server. */
  FIRST_RATE("first 5 s: put, 1 caller", "/s", Better.MORE),
  /** The highest grant count of any caller divided by the lowest; 1 is fair. */
  FAIRNESS("fairness", "", Better.LESS),
  /** Rejected attempts per successful operation. */
  RETRIES("retries", "/op", Better.LESS),
  /** Violations of mutual exclusion. Must be zero. */
  TWO_HOLDERS("two holders", "", Better.LESS),
  /** Time from process start to the first acknowledged write. */
  START("start to first put", "ms", Better.LESS),
  /** Resident memory some seconds after the first write. */
  IDLE_MEMORY("idle memory", "MiB", Better.LESS),
  /** CPU use of one node without clients, in percent of one core. */
  IDLE_CPU("idle cpu per node", "%", Better.LESS),
  /** Threads of one node without clients. */
  IDLE_THREADS("idle threads per node", "", Better.LESS),
  /** Resident memory with the keys loaded. */
  LOADED_MEMORY("memory with keys", "MiB", Better.LESS),
  /** Time from the restart after SIGKILL until the last key can be read. */
  RECOVERY("recovery", "ms", Better.LESS),
  /** CPU cores used by the server. */
  SERVER_CPU("server cpu", "", Better.LESS),
  /** CPU time of all server nodes per operation. */
  CPU_PER_OPERATION("server cpu per operation", "µs", Better.LESS),
  /** CPU time of this process per operation. */
  CLIENT_CPU_PER_OPERATION("client cpu per operation", "µs", Better.LESS),
  /** Voluntary context switches of all server nodes per operation. */
  SWITCHES_PER_OPERATION("context switches per operation", "", Better.LESS),
  /** Resident memory of the server at the end of the round. */
  SERVER_MEMORY("server memory", "MiB", Better.LESS),
  /** CPU cores used by this process. */
  CLIENT_CPU("client cpu", "", Better.LESS),
  /** Resident memory of this process at the end of the round. */
  CLIENT_MEMORY("client memory", "MiB", Better.LESS),
  /** Operations that failed. */
  ERRORS("errors", "", Better.LESS),
  /** Waiters of one queue that acquired and released. */
  SERVED("served", "", Better.MORE),
  /** Leases or sessions that the clients lost. */
  LEASES_LOST("leases lost", "", Better.LESS),
  /** Disconnects that the clients reported. */
  CONNECTIONS_DROPPED("connections dropped", "", Better.LESS),
  /** Bytes that the clients sent and received for each waiter. */
  BYTES_PER_GRANT("bytes per grant", "", Better.LESS),
  /** CPU time of all server nodes for each waiter. */
  CPU_PER_GRANT("server cpu per grant", "µs", Better.LESS),
  /** {@link #RATE} with 100 waiters. */
  BASELINE_RATE("rate at 100 waiters", "/s", Better.MORE),
  /** {@link #BYTES_PER_GRANT} with 100 waiters. */
  BASELINE_BYTES_PER_GRANT("bytes per grant at 100 waiters", "", Better.LESS),
  /** {@link #CPU_PER_GRANT} with 100 waiters. */
  BASELINE_CPU_PER_GRANT("server cpu per grant at 100 waiters", "µs", Better.LESS),
  /** {@link #BYTES_PER_GRANT} divided by its baseline. */
  BYTES_RATIO("bytes relative to 100 waiters", "×", Better.LESS),
  /** {@link #CPU_PER_GRANT} divided by its baseline. */
  CPU_RATIO("server cpu relative to 100 waiters", "×", Better.LESS),
  /** Successful lock calls per second in a closed loop. */
  CAPACITY("capacity", "/s", Better.MORE),
  /** Calls that arrived per second at the rate of {@link #CAPACITY}. */
  OFFERED_AT_1("offered at 1×", "/s", Better.MORE),
  /** Calls that arrived per second at twice that rate. */
  OFFERED_AT_2("offered at 2×", "/s", Better.MORE),
  /** Calls that arrived per second at ten times that rate. */
  OFFERED_AT_10("offered at 10×", "/s", Better.MORE),
  /** The calls of {@link #OFFERED_AT_1} that succeeded. */
  SUCCESSFUL_AT_1("successful at 1×", "/s", Better.MORE),
  /** The calls of {@link #OFFERED_AT_2} that succeeded. */
  SUCCESSFUL_AT_2("successful at 2×", "/s", Better.MORE),
  /** The calls of {@link #OFFERED_AT_10} that succeeded. */
  SUCCESSFUL_AT_10("successful at 10×", "/s", Better.MORE),
  /** The longest time from the end of a load until a new caller succeeded. */
  GRANT_AFTER_LOAD("grant after the load", "ms", Better.LESS),
  /** CPU cores used by this process in the step of an overload that needed most. */
  PEAK_CLIENT_CPU("peak client cpu", "", Better.LESS);

  /** The direction in which a metric improves. */
  public enum Better {
    /** Higher figures are better. */
    MORE,
    /** Lower figures are better. */
    LESS
  }

  private final String label;
  private final String unit;
  private final Better better;

  Metric(String label, String unit, Better better) {
    this.label = label;
    this.unit = unit;
    this.better = better;
  }

  /** Returns the label used in tables. */
  public String label() {
    return label;
  }

  /** Returns the unit, or an empty string. */
  public String unit() {
    return unit;
  }

  /** Returns whether higher or lower values are better. */
  public Better better() {
    return better;
  }
}
