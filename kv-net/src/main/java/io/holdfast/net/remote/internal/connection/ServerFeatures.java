package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.InvalidArgumentException;
import java.util.regex.Pattern;

/**
 * Derives the supported features from the version of the currently connected server. NATS servers
 * silently ignore unknown fields, so the client must reject or emulate features that are too new.
 * Thread-safe.
 */
public final class ServerFeatures {
  private static final Pattern VERSION = Pattern.compile("v?(\\d{1,6})\\.(\\d{1,6})(\\D.*)?");
  private static final Pattern BEFORE_2_9_12 = Pattern.compile("v?2\\.9\\.(\\d|1[01])(\\D.*)?");

  /** A feature and the NATS version that introduced it, according to the cited NATS ADRs. */
  public enum Feature {
    /** Multiple consumer filters (ADR-34). For older servers the client filters locally. */
    SEVERAL_FILTERS("several filters", 2, 10),
    /** Write conditions that hold in a stream with several replicas. */
    REPLICATED_CONDITIONS("conditional writes to replicated buckets", 2, 10),
    /** Stream metadata (ADR-33). */
    METADATA("bucket metadata", 2, 10),
    /** Stream compression. */
    COMPRESSION("compression", 2, 10),
    /** Per-message TTLs (ADR-43). */
    KEY_TTL("a time to live per key", 2, 11),
    /** Markers for entries removed by a limit (ADR-43). */
    LIMIT_MARKERS("limit markers", 2, 11),
    /** Atomic batch publishing (ADR-50). */
    ATOMIC_BATCHES("atomic batches", 2, 12);

    private final String title;
    private final int major;
    private final int minor;

    Feature(String title, int major, int minor) {
      this.title = title;
      this.major = major;
      this.minor = minor;
    }
  }

  private final Transport transport;
  private final boolean holdfast;

  public ServerFeatures(Transport transport, boolean holdfast) {
    this.transport = transport;
    this.holdfast = holdfast;
  }

  /** Returns whether the server supports the Holdfast extension, and with it every feature. */
  public boolean holdfast() {
    return holdfast;
  }

  /** Returns whether a feature is supported. An unparseable version is assumed to be recent. */
  public boolean has(Feature feature) {
    var version = VERSION.matcher(transport.serverVersion());
    if (holdfast || !version.matches()) {
      return true;
    }
    int major = Integer.parseInt(version.group(1));
    int minor = Integer.parseInt(version.group(2));
    return major > feature.major || (major == feature.major && minor >= feature.minor);
  }

  /**
   * Checks that a feature is supported.
   *
   * @param description describes the operation in the error message
   * @throws InvalidArgumentException if the server is too old
   */
  public void require(Feature feature, String description) {
    if (!has(feature)) {
      throw new InvalidArgumentException(
          description
              + ": the NATS server "
              + transport.serverVersion()
              + " at "
              + transport.url()
              + " does not support "
              + feature.title
              + ", which requires version "
              + feature.major
              + "."
              + feature.minor
              + ": upgrade the server or avoid this feature");
    }
  }

  /**
   * Checks that the server supports a bucket configuration. Per-key TTLs are on by default, so they
   * are checked on each write that uses one instead.
   */
  public void requireFor(BucketConfig config, String description) {
    if (!config.metadata().isEmpty()) {
      require(Feature.METADATA, description);
    }
    if (config.compressed()) {
      require(Feature.COMPRESSION, description);
    }
    if (!config.limitMarkerTtl().isZero()) {
      require(Feature.LIMIT_MARKERS, description);
    }
    if (config.flags().atomicBatches()) {
      require(Feature.ATOMIC_BATCHES, description);
    }
  }

  /**
   * Returns whether purging one key moves every consumer whose filter matches it, and so falsifies
   * their pending counts (source: {@code purge} in {@code server/stream.go} before NATS 2.9.12).
   */
  public boolean purgeMovesConsumers() {
    return !holdfast && BEFORE_2_9_12.matcher(version()).matches();
  }

  public TtlPrecision ttlPrecision() {
    if (!has(Feature.KEY_TTL)) {
      return TtlPrecision.NONE;
    }
    return holdfast ? TtlPrecision.MILLIS : TtlPrecision.SECONDS;
  }

  public String version() {
    return transport.serverVersion();
  }
}
