package io.holdfast.locks;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.internal.session.SynchronizedRandom;
import io.micrometer.core.instrument.MeterRegistry;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Immutable options for a {@link Locks} or {@link Leases} client. Start with {@link #on}. Each
 * setter returns a copy, and throws {@link InvalidArgumentException} for a value that is out of
 * range.
 */
public final class LocksOptions {
  private static final Duration SHORTEST_TTL = Duration.ofMillis(100);

  /** Effectively infinite, but it still fits in a {@code long} of nanoseconds. */
  private static final Duration LONGEST_TIMEOUT = Duration.ofDays(36_500);

  private final Scheduler scheduler;
  private final Values values;

  private LocksOptions(Scheduler scheduler, Values values) {
    this.scheduler = scheduler;
    this.values = values;
  }

  /**
   * Returns the default options.
   *
   * @param scheduler provides time and threads; the caller must close it
   * @return the default options
   */
  public static LocksOptions on(Scheduler scheduler) {
    return new LocksOptions(scheduler, new Values());
  }

  /**
   * Sets the bucket for leases, waiters and locks, which is created if it is missing. The default
   * is {@code locks}, {@code leases}, {@code elections} or {@code jobs}, depending on the recipe.
   *
   * @param name the bucket name
   * @return the updated options
   */
  public LocksOptions bucket(String name) {
    return with(copy -> copy.bucket = Names.checkBucket(name));
  }

  /**
   * Sets the bucket unless one is already set. Recipes use this to supply their default.
   *
   * @param name the bucket name
   * @return the updated options
   */
  public LocksOptions bucketUnlessSet(String name) {
    return values.bucket == null ? bucket(name) : this;
  }

  /**
   * Sets the label that identifies this client in status output. Defaults to the process ID.
   *
   * @param label 1 to 200 characters
   * @return the updated options
   */
  public LocksOptions owner(String label) {
    if (label.isEmpty() || label.length() > 200) {
      throw new InvalidArgumentException(
          "owner label must have 1 to 200 characters, got " + label.length());
    }
    return with(copy -> copy.owner = label);
  }

  /**
   * Names the application in each hold and ticket, for the timeouts of other clients and for {@code
   * holdfast lock why}. By default there is none.
   *
   * @param name the name, of which 64 bytes are stored; empty for none
   * @return the updated options
   */
  public LocksOptions application(String name) {
    return with(copy -> copy.application = Objects.requireNonNull(name));
  }

  /**
   * Sets the lease TTL, which is how long waiters are blocked after this process crashes. The lease
   * is renewed every third of the TTL. Choose a value well above your longest GC pause, or locks
   * will be lost. Defaults to 10 seconds.
   *
   * @param ttl 100 ms to one day
   * @return the updated options
   */
  public LocksOptions leaseTtl(Duration ttl) {
    if (ttl.compareTo(SHORTEST_TTL) < 0 || ttl.compareTo(Duration.ofDays(1)) > 0) {
      throw new InvalidArgumentException(
          "lease ttl must be 100 ms to one day, got " + DurationText.of(ttl));
    }
    return with(copy -> copy.leaseTtl = ttl);
  }

  /**
   * Sets how much earlier this client considers its lease lost than the store does, to allow for
   * clock drift. Defaults to 0.1.
   *
   * @param fraction 0.02 to 0.5 of the lease TTL
   * @return the updated options
   */
  public LocksOptions safetyMargin(double fraction) {
    if (!(fraction >= 0.02 && fraction <= 0.5)) {
      throw new InvalidArgumentException(
          "safety margin must be 0.02 to 0.5 of the lease ttl, got " + fraction);
    }
    return with(copy -> copy.safetyMargin = fraction);
  }

  /**
   * Sets how long closing a client or hold waits for the store, and a client for running tasks. The
   * request then continues in the background. Defaults to 5 seconds.
   *
   * @param longest the timeout, zero or more
   * @return the updated options
   */
  public LocksOptions closeTimeout(Duration longest) {
    if (longest.isNegative()) {
      throw new InvalidArgumentException(
          "close timeout must not be negative, got " + DurationText.of(longest));
    }
    return with(copy -> copy.closeTimeout = Durations.min(longest, LONGEST_TIMEOUT));
  }

  /**
   * Sets the source of IDs and jitter. Defaults to {@code SecureRandom}. Never use two generators
   * with the same seed: their clients would mistake each other's requests for their own.
   *
   * @param source the generator; it need not be thread-safe if it is used only through these
   *     options
   * @return the updated options
   */
  public LocksOptions random(RandomGenerator source) {
    return with(copy -> copy.random = new SynchronizedRandom(source));
  }

  /**
   * Enables lock and lease metrics, which are off by default.
   *
   * @param registry the registry; several clients may share one
   * @return the updated options
   */
  public LocksOptions meters(MeterRegistry registry) {
    return with(copy -> copy.meters = Objects.requireNonNull(registry));
  }

  /**
   * Propagates the caller's tracing or logging context to dependent stages of futures and to hold
   * listeners. Use {@code task -> Context.current().wrap(task)} with OpenTelemetry, or {@code task
   * -> snapshots.captureAll().wrap(task)} with Micrometer. By default nothing is propagated.
   *
   * @param wrapper called on the caller's thread; the task it returns runs on other threads, once
   *     for each callback
   * @return the updated options
   */
  public LocksOptions context(UnaryOperator<Runnable> wrapper) {
    return with(copy -> copy.context = Objects.requireNonNull(wrapper));
  }

  /**
   * Sets the number of replicas with which a missing bucket is created on a NATS server. The
   * default is three on a cluster of NATS 2.10 or later, otherwise one. A Holdfast cluster stores
   * every bucket on every node.
   *
   * @param count 1 to 5
   * @return the updated options
   */
  public LocksOptions replicas(int count) {
    if (count < 1 || count > 5) {
      throw new InvalidArgumentException("replicas must be 1 to 5, got " + count);
    }
    return with(copy -> copy.replicas = count);
  }

  /**
   * Records in every hold and ticket which recipe it belongs to, so that {@code holdfast status}
   * does not report a lasting hold as a stuck lock. Elections and partitions set it themselves. A
   * client with another purpose than {@code lock} ignores the caller's Spring transactions.
   *
   * @param id {@code lock}, which is the default, {@code election} or {@code partition}
   * @return the updated options
   */
  public LocksOptions purpose(String id) {
    Purpose purpose =
        Purpose.withId(id)
            .orElseThrow(() -> new InvalidArgumentException("unknown lock purpose '" + id + "'"));
    return with(copy -> copy.purpose = purpose);
  }

  /** {@return the purpose that holds and tickets record} */
  public String purpose() {
    return values.purpose.id();
  }

  /**
   * Surrounds each run of a job and each call of a partition's repeated task, for example with a
   * trace. By default nothing does.
   *
   * @param wrapper called on the task's thread; what it returns must call the task once, and pass
   *     on its result or exception
   * @return the updated options
   */
  public LocksOptions taskWrapper(UnaryOperator<Callable<Boolean>> wrapper) {
    return with(copy -> copy.taskWrapper = Objects.requireNonNull(wrapper));
  }

  /** {@return what surrounds each run of a job and each call of a repeated task} */
  public UnaryOperator<Callable<Boolean>> taskWrapper() {
    return values.taskWrapper;
  }

  /** {@return the number of replicas on a NATS server, or empty for the default} */
  public OptionalInt replicas() {
    return values.replicas == 0 ? OptionalInt.empty() : OptionalInt.of(values.replicas);
  }

  /** {@return the source of time and threads} */
  public Scheduler scheduler() {
    return scheduler;
  }

  /** {@return the bucket name} */
  public String bucket() {
    return values.bucket == null ? LockLayout.LOCKS_BUCKET : values.bucket;
  }

  /** {@return the owner label} */
  public String owner() {
    return values.owner;
  }

  /** {@return the application's name, or an empty string} */
  public String application() {
    return values.application;
  }

  /** {@return the lease TTL} */
  public Duration leaseTtl() {
    return values.leaseTtl;
  }

  /** {@return the safety margin as a fraction of the lease TTL} */
  public double safetyMargin() {
    return values.safetyMargin;
  }

  /** {@return how long closing waits for the store and for running tasks} */
  public Duration closeTimeout() {
    return values.closeTimeout;
  }

  /** {@return a thread-safe source of IDs and jitter} */
  public RandomGenerator random() {
    return values.random;
  }

  /** {@return the meter registry, or empty if metrics are off} */
  public Optional<MeterRegistry> meters() {
    return Optional.ofNullable(values.meters);
  }

  /** {@return the wrapper that propagates the caller's context} */
  public UnaryOperator<Runnable> contextWrapper() {
    return values.context;
  }

  private LocksOptions with(Consumer<Values> change) {
    Values copy = new Values(values);
    change.accept(copy);
    return new LocksOptions(scheduler, copy);
  }

  /** Changed only before it is published through the final field of the options. */
  private static final class Values {
    /** Null selects the default bucket of the recipe. */
    @Nullable String bucket;

    String owner;
    String application = "";
    Duration leaseTtl = Duration.ofSeconds(10);
    double safetyMargin = 0.1;
    Duration closeTimeout = Duration.ofSeconds(5);
    RandomGenerator random;
    @Nullable MeterRegistry meters;
    UnaryOperator<Runnable> context = UnaryOperator.identity();

    /** Zero if not set. */
    int replicas;

    Purpose purpose = Purpose.LOCK;
    UnaryOperator<Callable<Boolean>> taskWrapper = UnaryOperator.identity();

    Values() {
      owner = "pid-" + ProcessHandle.current().pid();
      random = new SecureRandom();
    }

    Values(Values other) {
      bucket = other.bucket;
      owner = other.owner;
      application = other.application;
      leaseTtl = other.leaseTtl;
      safetyMargin = other.safetyMargin;
      closeTimeout = other.closeTimeout;
      random = other.random;
      meters = other.meters;
      context = other.context;
      replicas = other.replicas;
      purpose = other.purpose;
      taskWrapper = other.taskWrapper;
    }
  }
}
