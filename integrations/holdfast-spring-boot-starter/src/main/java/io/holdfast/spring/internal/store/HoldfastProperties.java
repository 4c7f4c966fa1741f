package io.holdfast.spring.internal.store;

import io.holdfast.locks.internal.protocol.HostLabel;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The starter's properties. The descriptions become the metadata that IDEs show.
 *
 * @param enabled Whether to configure Holdfast. If false, annotations and imports do nothing.
 * @param url Servers to connect to, such as nats://127.0.0.1:4222.
 * @param user User name.
 * @param password Password of the user.
 * @param token Authentication token.
 * @param nkey File with an nkey seed.
 * @param credentials NATS credentials file.
 * @param jetstreamDomain JetStream domain of a NATS server.
 * @param connectTimeout Timeout for connecting to one server.
 * @param requestTimeout Timeout of a request, including retries.
 * @param failFast Whether start-up fails if no server is reachable.
 * @param owner Label of this instance in status output. Defaults to the process ID and host name.
 * @param leaseTtl How long the locks and leadership of a crashed instance last.
 * @param shutdownTimeout How long shutdown waits for each of leader-only methods, jobs and locks.
 */
@ConfigurationProperties("holdfast")
public record HoldfastProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue List<String> url,
    @Nullable String user,
    @Nullable String password,
    @Nullable String token,
    @Nullable File nkey,
    @Nullable File credentials,
    @Nullable String jetstreamDomain,
    @Nullable Tls tls,
    @DefaultValue("5s") Duration connectTimeout,
    @DefaultValue("5s") Duration requestTimeout,
    boolean failFast,
    @Nullable String owner,
    @DefaultValue("10s") Duration leaseTtl,
    @DefaultValue("20s") Duration shutdownTimeout,
    @DefaultValue LockSettings locks,
    @DefaultValue LeaderSettings leader,
    @DefaultValue LeaseSettings leases,
    @DefaultValue PartitionSettings partitions,
    @DefaultValue JobSettings jobs,
    @DefaultValue ConfigSettings config,
    @Nullable Embedded embedded) {
  /** Returns the owner. The default has the host, because containers share a process ID. */
  public String ownerOrDefault() {
    return owner == null ? ProcessHandle.current().pid() + "@" + HostLabel.HERE : owner;
  }

  /**
   * TLS files.
   *
   * @param ca PEM file of trusted certificate authorities.
   * @param certificate PEM file with this side's certificate chain.
   * @param key PEM file with the unencrypted private key.
   */
  public record Tls(@Nullable File ca, @Nullable File certificate, @Nullable File key) {}

  /**
   * Locks.
   *
   * @param bucket Bucket for locks.
   */
  public record LockSettings(@DefaultValue("locks") String bucket) {}

  /**
   * Leadership.
   *
   * @param election Name of this application's election. Defaults to spring.application.name.
   * @param bucket Bucket for elections.
   */
  public record LeaderSettings(
      @Nullable String election, @DefaultValue("elections") String bucket) {}

  /**
   * Leases and groups.
   *
   * @param bucket Bucket for leases and groups.
   */
  public record LeaseSettings(@DefaultValue("leases") String bucket) {}

  /**
   * Partitions.
   *
   * @param bucket Bucket for this application's partitions. Defaults to "partitions-" and the
   *     application name.
   */
  public record PartitionSettings(@Nullable String bucket) {}

  /**
   * Jobs.
   *
   * @param bucket Bucket for this application's jobs. Defaults to "jobs-" and the application name.
   * @param spread Whether the instances divide the jobs, instead of one leader running all. By
   *     default they do, unless max-concurrent-runs is set.
   * @param maxConcurrentRuns Limit on the active runs of this instance. By default there is none.
   */
  public record JobSettings(
      @Nullable String bucket, @Nullable Boolean spread, @Nullable Integer maxConcurrentRuns) {}

  /**
   * Live configuration.
   *
   * @param bucket Bucket of the ConfigView bean. Defaults to the imported bucket, or "settings".
   * @param timeout How long start-up waits for a bucket.
   * @param localCopyDir Directory for the last known values, used if the store is down at start-up.
   * @param labels Labels by which a staged change can select this instance.
   */
  public record ConfigSettings(
      @Nullable String bucket,
      @DefaultValue("10s") Duration timeout,
      @Nullable File localCopyDir,
      @DefaultValue Map<String, String> labels) {}

  /**
   * A node in this process.
   *
   * @param dataDir Data directory.
   * @param memory Whether to keep data only in memory, for tests.
   * @param shared Whether all contexts in this JVM use one store in memory, for tests.
   * @param host Address on which to serve other clients.
   * @param port Port on which to serve other clients. By default none are served.
   * @param node Name of this node in the cluster.
   * @param cluster Peer address of every node, as HOST:PORT by node name.
   * @param newCluster Whether to bootstrap a new cluster. Set it only for the first start.
   * @param joinToken Token for joining an existing cluster.
   * @param insecure Whether to allow non-loopback addresses without TLS and authentication.
   */
  public record Embedded(
      @Nullable File dataDir,
      boolean memory,
      boolean shared,
      @DefaultValue("127.0.0.1") String host,
      @Nullable Integer port,
      @Nullable String node,
      @DefaultValue Map<String, String> cluster,
      boolean newCluster,
      @Nullable String joinToken,
      @Nullable Tls peerTls,
      boolean insecure) {}

  /** Omits the values, which include credentials. */
  @Override
  public String toString() {
    return "HoldfastProperties";
  }
}
