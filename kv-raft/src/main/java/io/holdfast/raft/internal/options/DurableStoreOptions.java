package io.holdfast.raft.internal.options;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.engine.command.CommandRules;
import io.holdfast.kv.internal.engine.store.LogBackedStore;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.raft.internal.listener.StorageListener;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.Fsync;
import io.holdfast.raft.internal.write.BatchLimits;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@code DurableStore}. Immutable; start with {@link #at}.
 *
 * @param dataDirectory the data directory, created if missing and locked while open
 * @param cluster the cluster settings, or null for a standalone store
 * @param fsync the durability of acknowledged writes
 * @param scheduler supplies time and callback threads, or null to create them
 * @param requestTimeout the request timeout, from 1 ms to 1 day
 * @param maxCommandBytes the maximum size of a write, including keys, headers and conditions
 * @param batches the limits on batching and pending writes
 * @param snapshotBytes the log growth in bytes that triggers a snapshot, raised to the size of the
 *     last snapshot if that is larger
 * @param snapshotEntries the number of log entries that triggers a snapshot
 * @param openWait the timeout for opening, mostly log replay, from 1 ms to 1 day
 * @param scrub the schedule of background checksum verification
 * @param diskLimits the time limits for disk operations
 * @param listener receives storage events
 * @param meters the metrics registry, or null to disable metrics
 * @param onFatal called once, before the failing operation returns, if the store stops; it may exit
 *     the process but must not throw or wait for the store
 * @param disk the file system, replaceable for fault injection
 */
public record DurableStoreOptions(
    Path dataDirectory,
    @Nullable ClusterOptions cluster,
    Fsync fsync,
    @Nullable Scheduler scheduler,
    Duration requestTimeout,
    int maxCommandBytes,
    BatchLimits batches,
    long snapshotBytes,
    long snapshotEntries,
    Duration openWait,
    ScrubOptions scrub,
    DiskLimits diskLimits,
    StorageListener listener,
    @Nullable MeterRegistry meters,
    Consumer<? super Throwable> onFatal,
    Disk disk) {
  /** The maximum peer frame size minus headroom for entry and frame overhead. */
  private static final int MAX_CLUSTER_BYTES = 48 << 20;

  /** Checks the ranges. */
  public DurableStoreOptions {
    if (snapshotBytes < 1 || snapshotEntries < 1) {
      throw new InvalidArgumentException(
          ("invalid snapshot thresholds of %s bytes and %s entries: both must be at least " + "1")
              .formatted(snapshotBytes, snapshotEntries));
    }
    if (cluster != null && batches.batchesUnderWay() > 1) {
      throw new InvalidArgumentException(
          ("batchesUnderWay is %s, but must be 1 in a cluster to preserve write order "
                  + "across leader changes")
              .formatted(batches.batchesUnderWay()));
    }
    if (cluster != null && (long) maxCommandBytes + batches.batchBytes() > MAX_CLUSTER_BYTES) {
      throw new InvalidArgumentException(
          ("maxCommandBytes (%s) plus batchBytes (%s) must not exceed %s bytes in a " + "cluster")
              .formatted(maxCommandBytes, batches.batchBytes(), MAX_CLUSTER_BYTES));
    }
    checkPositive("request timeout", requestTimeout);
    checkPositive("open timeout", openWait);
    CommandRules.checkMaxCommandBytes(maxCommandBytes);
  }

  private static void checkPositive(String what, Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(1)) > 0) {
      throw new InvalidArgumentException(
          what + " must be 1 ms to one day, got " + DurationText.of(time));
    }
  }

  /**
   * Creates a builder for a standalone store that syncs every write and takes a snapshot every 64
   * MiB or 200,000 entries.
   *
   * @param dataDirectory the data directory
   * @return the builder
   */
  public static Builder at(Path dataDirectory) {
    return new Builder(dataDirectory);
  }

  public CommandRules rules() {
    return new CommandRules(maxCommandBytes);
  }

  public LogSettings log() {
    return new LogSettings(
        batches,
        cluster == null ? LogSettings.DEFAULT.electionTimeout() : cluster.electionTimeout(),
        hold(requestTimeout),
        snapshotBytes,
        snapshotEntries,
        openWait,
        LogSettings.DEFAULT.closeWait(),
        scrub);
  }

  /**
   * Keeps the wait for a leader below the request timeout, so that callers get a definite failure.
   */
  private static Duration hold(Duration request) {
    Duration most = Duration.ofMinutes(1);
    Duration hold = request.multipliedBy(4).dividedBy(5);
    return Durations.min(hold, most);
  }

  /** Builds {@link DurableStoreOptions}. Not thread-safe. */
  public static final class Builder {
    private final Path dataDirectory;
    private @Nullable ClusterOptions cluster;
    private Fsync fsync = Fsync.SYNC;
    private @Nullable Scheduler scheduler;
    private Duration requestTimeout = LogBackedStore.DEFAULT_TIMEOUT;
    private int maxCommandBytes = CommandRules.DEFAULT.maxCommandBytes();
    private BatchLimits batches = BatchLimits.DEFAULT;
    private long snapshotBytes = LogSettings.DEFAULT.snapshotBytes();
    private long snapshotEntries = LogSettings.DEFAULT.snapshotEntries();
    private Duration openWait = LogSettings.DEFAULT.openWait();
    private ScrubOptions scrub = ScrubOptions.DEFAULT;
    private DiskLimits diskLimits = DiskLimits.DEFAULT;
    private StorageListener listener = StorageListener.NONE;
    private @Nullable MeterRegistry meters;
    private Consumer<? super Throwable> onFatal = cause -> {};
    private Disk disk = Disk.real();

    private Builder(Path dataDirectory) {
      this.dataDirectory = dataDirectory;
    }

    /**
     * Makes the store a cluster node.
     *
     * @param nodes the cluster settings
     * @return this builder
     */
    public Builder cluster(ClusterOptions nodes) {
      cluster = nodes;
      return this;
    }

    /**
     * Sets the durability of writes.
     *
     * @param chosen the mode; anything but {@link Fsync#SYNC} logs a warning and is reported in the
     *     capabilities
     * @return this builder
     */
    public Builder fsync(Fsync chosen) {
      fsync = chosen;
      return this;
    }

    /**
     * Uses an existing scheduler.
     *
     * @param shared the scheduler, which the caller closes after the store
     * @return this builder
     */
    public Builder scheduler(Scheduler shared) {
      scheduler = shared;
      return this;
    }

    /**
     * Sets the request timeout.
     *
     * @param timeout from 1 ms to 1 day; 5 s by default
     * @return this builder
     */
    public Builder requestTimeout(Duration timeout) {
      requestTimeout = timeout;
      return this;
    }

    /**
     * Limits the size of one write.
     *
     * @param bytes the limit; 16 MiB by default
     * @return this builder
     */
    public Builder maxCommandBytes(int bytes) {
      maxCommandBytes = bytes;
      return this;
    }

    /**
     * Limits batching and pending writes.
     *
     * @param limits the limits
     * @return this builder
     */
    public Builder batches(BatchLimits limits) {
      batches = limits;
      return this;
    }

    /**
     * Sets the log growth that triggers a snapshot. Either threshold suffices.
     *
     * @param bytes the threshold in bytes
     * @param entries the threshold in log entries
     * @return this builder
     */
    public Builder snapshotEvery(long bytes, long entries) {
      snapshotBytes = bytes;
      snapshotEntries = entries;
      return this;
    }

    /**
     * Sets how long opening waits for log replay to advance, or for a cluster to admit the node.
     *
     * @param wait from 1 ms to 1 day; 30 s by default
     * @return this builder
     */
    public Builder openWait(Duration wait) {
      openWait = wait;
      return this;
    }

    /**
     * Configures background checksum verification.
     *
     * @param chosen the interval and rate
     * @return this builder
     */
    public Builder scrub(ScrubOptions chosen) {
      scrub = chosen;
      return this;
    }

    /**
     * Sets the time limits for disk operations.
     *
     * @param chosen the limits
     * @return this builder
     */
    public Builder diskLimits(DiskLimits chosen) {
      diskLimits = chosen;
      return this;
    }

    /**
     * Registers a listener for storage events.
     *
     * @param storageListener the listener
     * @return this builder
     */
    public Builder listener(StorageListener storageListener) {
      listener = storageListener;
      return this;
    }

    /**
     * Enables metrics. Two stores need separate registries or different common tags.
     *
     * @param registry the registry
     * @return this builder
     */
    public Builder meters(MeterRegistry registry) {
      meters = registry;
      return this;
    }

    /**
     * Sets the handler for a failure that stops the store.
     *
     * @param listener called once; must not throw or wait for the store
     * @return this builder
     */
    public Builder onFatal(Consumer<? super Throwable> listener) {
      onFatal = listener;
      return this;
    }

    /**
     * Replaces the file system, for fault injection in tests.
     *
     * @param other the implementation
     * @return this builder
     */
    public Builder disk(Disk other) {
      disk = other;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options
     * @throws InvalidArgumentException if a setting is out of range
     */
    public DurableStoreOptions build() {
      return new DurableStoreOptions(
          dataDirectory,
          cluster,
          fsync,
          scheduler,
          requestTimeout,
          maxCommandBytes,
          batches,
          snapshotBytes,
          snapshotEntries,
          openWait,
          scrub,
          diskLimits,
          listener,
          meters,
          onFatal,
          disk);
    }
  }
}
