package io.holdfast.kv;

import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The immutable configuration of a bucket. Create one with {@link #builder} or {@link #of}.
 *
 * @param name the bucket name, of letters, digits, {@code _} and {@code -}
 * @param description free text, possibly empty; a store accepts up to 4096 UTF-8 bytes
 * @param history the number of entries retained per key, 1 to {@value #MAX_HISTORY}
 * @param ttl the age at which entries expire, at least 100 ms, or zero for no expiry
 * @param maxValueBytes the maximum size of a value and its headers, or -1 for the store's limit
 * @param maxBytes the maximum size of the bucket, or -1 for no limit
 * @param storage the requested storage type; Holdfast only records it
 * @param replicas the requested replica count, 1 to 5; Holdfast only records it
 * @param limitMarkerTtl how long the marker of an expired key is retained, or zero for no marker
 * @param duplicateWindow how long NATS message IDs are retained for deduplication; at most one day
 *     and at most a nonzero {@code ttl}. Requests from Holdfast clients are always retained for at
 *     least 2 minutes
 * @param compressed whether compression is requested; Holdfast only records it
 * @param metadata application-defined properties, at most 128 KiB of UTF-8
 * @param flags the settings of the underlying JetStream stream
 * @param republish the rule for republishing writes, or null for none
 * @param sources other buckets whose entries are copied into this one
 */
public record BucketConfig(
    String name,
    String description,
    int history,
    Duration ttl,
    long maxValueBytes,
    long maxBytes,
    StorageKind storage,
    int replicas,
    Duration limitMarkerTtl,
    Duration duplicateWindow,
    boolean compressed,
    SortedMap<String, String> metadata,
    StreamFlags flags,
    @Nullable Republish republish,
    List<BucketSource> sources) {

  /** The maximum number of entries retained per key. */
  public static final int MAX_HISTORY = 64;

  private static final Duration MIN_TTL = Duration.ofMillis(100);

  /** The longest duration that fits in a long of nanoseconds. */
  private static final Duration MAX_DURATION = Duration.ofNanos(Long.MAX_VALUE);

  /**
   * Settings of the JetStream stream behind a bucket (NATS ADR-8). The defaults match the official
   * Java client, with per-key TTL enabled.
   *
   * @param allowDirect whether direct gets are allowed
   * @param denyDelete whether deleting a single revision is forbidden
   * @param denyPurge whether purging is forbidden
   * @param allowRollup whether rollups, including purge markers, are allowed
   * @param perKeyTtl whether entries may have their own TTL
   * @param discardNew whether a full bucket rejects writes instead of dropping its oldest entries
   * @param atomicBatches whether NATS clients may publish atomic batches (NATS ADR-50);
   *     transactions are always allowed
   */
  public record StreamFlags(
      boolean allowDirect,
      boolean denyDelete,
      boolean denyPurge,
      boolean allowRollup,
      boolean perKeyTtl,
      boolean discardNew,
      boolean atomicBatches) {
    /** The defaults: all flags set except {@code denyPurge} and {@code atomicBatches}. */
    public static final StreamFlags DEFAULT = new StreamFlags(true, true, false, true, true, true);

    /** Creates flags with atomic batches disabled. */
    public StreamFlags(
        boolean allowDirect,
        boolean denyDelete,
        boolean denyPurge,
        boolean allowRollup,
        boolean perKeyTtl,
        boolean discardNew) {
      this(allowDirect, denyDelete, denyPurge, allowRollup, perKeyTtl, discardNew, false);
    }

    /** Returns a copy with atomic batches enabled. */
    public StreamFlags withAtomicBatches() {
      return new StreamFlags(
          allowDirect, denyDelete, denyPurge, allowRollup, perKeyTtl, discardNew, true);
    }
  }

  /**
   * Validates the configuration.
   *
   * @throws InvalidArgumentException if a value is out of range
   */
  public BucketConfig {
    Names.checkBucket(name);
    check(
        history >= 1 && history <= MAX_HISTORY,
        name,
        "history must be 1 to " + MAX_HISTORY + ", got " + history);
    check(
        ttl.isZero() || ttl.compareTo(MIN_TTL) >= 0,
        name,
        "ttl must be zero or at least 100 ms, got " + DurationText.display(ttl));
    check(
        limitMarkerTtl.isZero() || limitMarkerTtl.compareTo(Duration.ofSeconds(1)) >= 0,
        name,
        "limit marker ttl must be zero or at least 1 s, got "
            + DurationText.display(limitMarkerTtl));
    check(
        maxValueBytes == -1 || maxValueBytes > 0,
        name,
        "max value size must be -1 or positive, got " + maxValueBytes);
    check(
        maxBytes == -1 || maxBytes > 0, name, "max bytes must be -1 or positive, got " + maxBytes);
    check(replicas >= 1 && replicas <= 5, name, "replicas must be 1 to 5, got " + replicas);
    check(description.length() <= 4096, name, "description is longer than 4096 characters");
    check(
        duplicateWindow.compareTo(MIN_TTL) >= 0
            && (ttl.isZero() || duplicateWindow.compareTo(ttl) <= 0),
        name,
        "duplicate window must be at least 100 ms and no longer than the ttl, got "
            + DurationText.display(duplicateWindow));
    for (Duration duration : List.of(ttl, limitMarkerTtl, duplicateWindow)) {
      check(
          duration.compareTo(MAX_DURATION) <= 0,
          name,
          "no duration may be longer than 292 years, got " + DurationText.display(duration));
    }
    sources = List.copyOf(sources);
    metadata = Collections.unmodifiableSortedMap(new TreeMap<>(metadata));
  }

  /**
   * Creates a default configuration: a history of 1 and no limits.
   *
   * @param name the bucket name
   * @return the configuration
   * @throws InvalidArgumentException if the name is invalid
   */
  public static BucketConfig of(String name) {
    return builder(name).build();
  }

  /**
   * Creates a builder with default settings.
   *
   * @param name the bucket name
   * @return the builder
   */
  public static Builder builder(String name) {
    return new Builder(name);
  }

  /** Returns a builder initialized from this configuration. */
  public Builder toBuilder() {
    var builder = new Builder(name);
    builder.description = description;
    builder.history = history;
    builder.ttl = ttl;
    builder.maxValueBytes = maxValueBytes;
    builder.maxBytes = maxBytes;
    builder.storage = storage;
    builder.replicas = replicas;
    builder.limitMarkerTtl = limitMarkerTtl;
    // A default window follows later TTL changes; an explicit one is preserved.
    boolean filledIn = duplicateWindow.equals(Builder.defaultWindow(ttl));
    builder.duplicateWindow = filledIn ? Duration.ZERO : duplicateWindow;
    builder.compressed = compressed;
    builder.metadata = metadata;
    builder.flags = flags;
    builder.republish = republish;
    builder.sources = sources;
    return builder;
  }

  private static void check(boolean holds, String bucket, String problem) {
    if (!holds) {
      throw new InvalidArgumentException("bucket '" + bucket + "': " + problem);
    }
  }

  /** Builds a {@link BucketConfig}. Not thread-safe. */
  public static final class Builder {
    private static final Duration DEFAULT_WINDOW = Duration.ofMinutes(2);

    private final String name;
    private String description = "";
    private int history = 1;
    private Duration ttl = Duration.ZERO;
    private long maxValueBytes = -1;
    private long maxBytes = -1;
    private StorageKind storage = StorageKind.FILE;
    private int replicas = 1;
    private Duration limitMarkerTtl = Duration.ZERO;
    private Duration duplicateWindow = Duration.ZERO;
    private boolean compressed;
    private Map<String, String> metadata = Map.of();
    private StreamFlags flags = StreamFlags.DEFAULT;
    private @Nullable Republish republish;
    private List<BucketSource> sources = List.of();

    private Builder(String name) {
      this.name = name;
    }

    /**
     * Sets the description.
     *
     * @param text up to 4096 UTF-8 bytes
     * @return this builder
     */
    public Builder description(String text) {
      description = text;
      return this;
    }

    /**
     * Sets how many entries are retained per key.
     *
     * @param entriesPerKey 1 (the default) to {@value BucketConfig#MAX_HISTORY}
     * @return this builder
     */
    public Builder history(int entriesPerKey) {
      history = entriesPerKey;
      return this;
    }

    /**
     * Sets the age at which entries expire.
     *
     * @param age at least 100 ms, or zero (the default) for no expiry
     * @return this builder
     */
    public Builder ttl(Duration age) {
      ttl = age;
      return this;
    }

    /**
     * Limits the size of a value and its headers.
     *
     * @param bytes the limit, or -1 (the default) for the store's limit
     * @return this builder
     */
    public Builder maxValueBytes(long bytes) {
      maxValueBytes = bytes;
      return this;
    }

    /**
     * Limits the total size of the bucket.
     *
     * @param bytes the limit, or -1 (the default) for none
     * @return this builder
     */
    public Builder maxBytes(long bytes) {
      maxBytes = bytes;
      return this;
    }

    /**
     * Sets the requested storage type, which Holdfast only records.
     *
     * @param kind the type; {@link StorageKind#FILE} by default
     * @return this builder
     */
    public Builder storage(StorageKind kind) {
      storage = kind;
      return this;
    }

    /**
     * Sets the requested replica count, which Holdfast only records.
     *
     * @param count 1 (the default) to 5
     * @return this builder
     */
    public Builder replicas(int count) {
      replicas = count;
      return this;
    }

    /**
     * Sets how long the marker of an expired key is retained.
     *
     * @param age at least 1 s, or zero (the default) to leave no marker
     * @return this builder
     */
    public Builder limitMarkerTtl(Duration age) {
      limitMarkerTtl = age;
      return this;
    }

    /**
     * Sets how long NATS message IDs are retained for deduplication.
     *
     * @param window the duration, or zero (the default) for the shorter of 2 minutes and the TTL
     * @return this builder
     */
    public Builder duplicateWindow(Duration window) {
      duplicateWindow = window;
      return this;
    }

    /**
     * Sets the compression flag, which Holdfast only records.
     *
     * @param asked whether to request compression
     * @return this builder
     */
    public Builder compressed(boolean asked) {
      compressed = asked;
      return this;
    }

    /**
     * Sets application-defined properties.
     *
     * @param namesAndValues at most 128 KiB of UTF-8 in total
     * @return this builder
     */
    public Builder metadata(Map<String, String> namesAndValues) {
      metadata = Map.copyOf(namesAndValues);
      return this;
    }

    /**
     * Sets the flags of the underlying stream.
     *
     * @param streamFlags the flags
     * @return this builder
     */
    public Builder flags(StreamFlags streamFlags) {
      flags = streamFlags;
      return this;
    }

    /**
     * Sets the rule for republishing writes to NATS subscribers.
     *
     * @param rule the rule, or null (the default) for none
     * @return this builder
     */
    public Builder republish(@Nullable Republish rule) {
      republish = rule;
      return this;
    }

    /**
     * Sets the buckets whose entries are copied into this one.
     *
     * @param others the sources
     * @return this builder
     */
    public Builder sources(List<BucketSource> others) {
      sources = List.copyOf(others);
      return this;
    }

    private static Duration defaultWindow(Duration ttl) {
      return ttl.isZero() || ttl.compareTo(DEFAULT_WINDOW) > 0 ? DEFAULT_WINDOW : ttl;
    }

    /**
     * Builds the configuration.
     *
     * @return the configuration
     * @throws InvalidArgumentException if a value is out of range
     */
    public BucketConfig build() {
      Duration window = duplicateWindow.isZero() ? defaultWindow(ttl) : duplicateWindow;
      return new BucketConfig(
          name,
          description,
          history,
          ttl,
          maxValueBytes,
          maxBytes,
          storage,
          replicas,
          limitMarkerTtl,
          window,
          compressed,
          new TreeMap<>(metadata),
          flags,
          republish,
          sources);
    }
  }
}
