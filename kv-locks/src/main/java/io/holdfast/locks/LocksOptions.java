package io.holdfast.locks;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.internal.session.CallerContext;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SynchronizedRandom;
import io.micrometer.core.instrument.MeterRegistry;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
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

  private final Scheduler scheduler;

  /** Null selects the default bucket of the recipe. */
  private final @Nullable String bucket;

  private final String owner;
  private final Duration leaseTtl;
  private final double safetyMargin;
  private final Duration closeTimeout;
  private final RandomGenerator random;
  private final @Nullable MeterRegistry meters;
  private final CallerContext context;
  private final int replicas;

  private LocksOptions(
      Scheduler scheduler,
      @Nullable String bucket,
      String owner,
      Duration leaseTtl,
      double safetyMargin,
      Duration closeTimeout,
      RandomGenerator random,
      @Nullable MeterRegistry meters,
      CallerContext context,
      int replicas) {
    this.replicas = replicas;
    this.scheduler = scheduler;
    this.bucket = bucket;
    this.owner = owner;
    this.leaseTtl = leaseTtl;
    this.safetyMargin = safetyMargin;
    this.closeTimeout = closeTimeout;
    this.random = random;
    this.meters = meters;
    this.context = context;
  }

  /**
   * Returns the default options.
   *
   * @param scheduler provides time and threads; the caller must close it
   * @return the default options
   */
  public static LocksOptions on(Scheduler scheduler) {
    return new LocksOptions(
        scheduler,
        null,
        "pid-" + ProcessHandle.current().pid(),
        Duration.ofSeconds(10),
        0.1,
        Duration.ofSeconds(5),
        new SecureRandom(),
        null,
        CallerContext.NONE,
        0);
  }

  /**
   * Sets the bucket for leases, waiters and locks, which is created if it is missing. The default
   * is {@code locks}, {@code leases}, {@code elections} or {@code jobs}, depending on the recipe.
   *
   * @param name the bucket name
   * @return the updated options
   */
  public LocksOptions bucket(String name) {
    return new LocksOptions(
        scheduler,
        Names.checkBucket(name),
        owner,
        leaseTtl,
        safetyMargin,
        closeTimeout,
        random,
        meters,
        context,
        replicas);
  }

  /**
   * Sets the bucket unless one is already set. Recipes use this to supply their default.
   *
   * @param name the bucket name
   * @return the updated options
   */
  public LocksOptions bucketUnlessSet(String name) {
    return bucket == null ? bucket(name) : this;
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
    return new LocksOptions(
        scheduler,
        bucket,
        label,
        leaseTtl,
        safetyMargin,
        closeTimeout,
        random,
        meters,
        context,
        replicas);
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
    return new LocksOptions(
        scheduler,
        bucket,
        owner,
        ttl,
        safetyMargin,
        closeTimeout,
        random,
        meters,
        context,
        replicas);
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
    return new LocksOptions(
        scheduler,
        bucket,
        owner,
        leaseTtl,
        fraction,
        closeTimeout,
        random,
        meters,
        context,
        replicas);
  }

  /**
   * Sets how long closing a client or hold waits for the store. The request then continues in the
   * background. Defaults to 5 seconds.
   *
   * @param longest the timeout, zero or more
   * @return the updated options
   */
  public LocksOptions closeTimeout(Duration longest) {
    if (longest.isNegative()) {
      throw new InvalidArgumentException(
          "close timeout must not be negative, got " + DurationText.of(longest));
    }
    return new LocksOptions(
        scheduler,
        bucket,
        owner,
        leaseTtl,
        safetyMargin,
        Session.clamp(longest),
        random,
        meters,
        context,
        replicas);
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
    return new LocksOptions(
        scheduler,
        bucket,
        owner,
        leaseTtl,
        safetyMargin,
        closeTimeout,
        new SynchronizedRandom(source),
        meters,
        context,
        replicas);
  }

  /**
   * Enables lock and lease metrics, which are off by default.
   *
   * @param registry the registry; several clients may share one
   * @return the updated options
   */
  public LocksOptions meters(MeterRegistry registry) {
    return new LocksOptions(
        scheduler,
        bucket,
        owner,
        leaseTtl,
        safetyMargin,
        closeTimeout,
        random,
        Objects.requireNonNull(registry),
        context,
        replicas);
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
    return new LocksOptions(
        scheduler,
        bucket,
        owner,
        leaseTtl,
        safetyMargin,
        closeTimeout,
        random,
        meters,
        new CallerContext(Objects.requireNonNull(wrapper)),
        replicas);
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
    return new LocksOptions(
        scheduler,
        bucket,
        owner,
        leaseTtl,
        safetyMargin,
        closeTimeout,
        random,
        meters,
        context,
        count);
  }

  /** {@return the number of replicas on a NATS server, or empty for the default} */
  public OptionalInt replicas() {
    return replicas == 0 ? OptionalInt.empty() : OptionalInt.of(replicas);
  }

  /** {@return the source of time and threads} */
  public Scheduler scheduler() {
    return scheduler;
  }

  /** {@return the bucket name} */
  public String bucket() {
    return bucket == null ? Locks.BUCKET : bucket;
  }

  /** {@return the owner label} */
  public String owner() {
    return owner;
  }

  /** {@return the lease TTL} */
  public Duration leaseTtl() {
    return leaseTtl;
  }

  /** {@return the safety margin as a fraction of the lease TTL} */
  public double safetyMargin() {
    return safetyMargin;
  }

  /** {@return how long closing waits for the store} */
  public Duration closeTimeout() {
    return closeTimeout;
  }

  /** {@return a thread-safe source of IDs and jitter} */
  public RandomGenerator random() {
    return random;
  }

  /** {@return the meter registry, or empty if metrics are off} */
  public Optional<MeterRegistry> meters() {
    return Optional.ofNullable(meters);
  }

  /** {@return the wrapper that propagates the caller's context} */
  public UnaryOperator<Runnable> contextWrapper() {
    return context.wrapper();
  }
}
