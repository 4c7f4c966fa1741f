package io.holdfast.cli.held;

import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.Limits;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands that hold a lock. */
public final class LeaseOption {
  /**
   * The fraction of the TTL reserved for stopping the command before the lock can be granted again.
   */
  private static final double SAFETY_MARGIN = 0.25;

  private static final Duration MIN_DURATION = Duration.ofMillis(100);
  private static final Duration MAX_DURATION = Duration.ofDays(1);

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      defaultValue = "10s",
      description =
          "Lease TTL: how long others wait if this process dies (default: ${DEFAULT-VALUE}).")
  private Duration ttl = Duration.ofSeconds(10);

  @Option(
      names = "--stop-timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      defaultValue = "5s",
      description =
          "How long the command may take to exit when holdfast is stopped, before it gets"
              + " SIGKILL (default: ${DEFAULT-VALUE}).")
  private Duration stopTimeout = Duration.ofSeconds(5);

  @Option(
      names = "--bucket",
      paramLabel = "BUCKET",
      description =
          "Bucket to use, created if missing (default: locks, or elections for elect; with the login of 'cluster add-app', its own).")
  private @Nullable String bucket;

  /**
   * Validates the TTL and the stop timeout.
   *
   * @throws io.holdfast.kv.InvalidArgumentException if one is out of range
   */
  public void check() {
    Limits.check("--ttl", ttl, MIN_DURATION, MAX_DURATION);
    Limits.check("--stop-timeout", stopTimeout, Duration.ZERO, MAX_DURATION);
  }

  /** Returns how long the command may take to exit while the lock is held, before SIGKILL. */
  public Duration stopTimeout() {
    return stopTimeout;
  }

  /** Returns lock options with this TTL. The caller must close {@code scheduler}. */
  public LocksOptions options(Scheduler scheduler, String defaultBucket) {
    var options = LocksOptions.on(scheduler).leaseTtl(ttl).safetyMargin(SAFETY_MARGIN);
    return options.bucket(bucket == null ? defaultBucket : bucket);
  }

  /** Returns how long the command may take to exit after the lock is lost, before SIGKILL. */
  public Duration grace() {
    return Duration.ofNanos((long) (ttl.toNanos() * SAFETY_MARGIN / 2));
  }
}
