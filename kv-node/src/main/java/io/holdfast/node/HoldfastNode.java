package io.holdfast.node;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.QuotaControl;
import io.holdfast.kv.internal.LibraryVersions;
import io.holdfast.kv.internal.backup.BackupDraft;
import io.holdfast.kv.internal.backup.BackupFormat;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.node.internal.assembly.ClusterSetting;
import io.holdfast.node.internal.assembly.HttpSettings;
import io.holdfast.node.internal.assembly.MonitoringServer;
import io.holdfast.node.internal.assembly.NodeAssembly;
import io.holdfast.node.internal.assembly.NodeParts;
import io.holdfast.node.internal.assembly.NodeReloader;
import io.holdfast.node.internal.assembly.NodeSettings;
import io.holdfast.node.internal.assembly.QuotaSetting;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.cluster.PeerAddress;
import io.holdfast.raft.internal.options.DiskLimits;
import io.holdfast.raft.internal.options.ScrubOptions;
import io.holdfast.raft.internal.storage.Disk;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An embeddable Holdfast node: an in-memory or durable store with an optional NATS server.
 * Thread-safe.
 *
 * <pre>{@code
 * try (var node = HoldfastNode.builder().data(Path.of("holdfast-data")).listen(4222).start()) {
 *   Bucket settings = node.store().createBucket(BucketConfig.of("settings"));
 * }
 * }</pre>
 *
 * <p>In a test, use {@code builder().memory().listen(0).start()}, and connect clients to {@link
 * #url}.
 */
public final class HoldfastNode implements AutoCloseable {
  private static final Log log = Log.of(HoldfastNode.class);

  private final String place;
  private final ThreadScheduler scheduler;
  private final LocalStore store;
  private final QuotaControl quota;
  private final @Nullable ClusterControl cluster;
  private final @Nullable NatsServer server;
  private final @Nullable MonitoringServer http;
  private final NodeReloader reloader;
  private final Runnable cutOff;
  private final Runnable removeMeters;
  private final AtomicBoolean closed = new AtomicBoolean();

  private HoldfastNode(NodeParts parts) {
    this.removeMeters = parts.removeMeters();
    this.place = parts.place();
    this.scheduler = parts.scheduler();
    this.store = parts.node().store();
    this.quota = parts.quota();
    this.cluster = parts.node().cluster().orElse(null);
    this.cutOff = parts.node().cutOff();
    this.reloader = parts.reloader();
    this.server = reloader.server();
    this.http = reloader.http();
  }

  /** Returns a new builder. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the in-process store, which is closed with the node. */
  public KeyValueStore store() {
    return store;
  }

  /** Returns the cluster controls, or empty for a standalone node. */
  public Optional<ClusterControl> cluster() {
    return Optional.ofNullable(cluster);
  }

  /** Returns the controls of the memory quota. */
  public QuotaControl quota() {
    return quota;
  }

  /**
   * Saves all buckets as of one instant, while the node keeps serving. The file appears only once
   * it is complete; restore it with {@link io.holdfast.raft.Recovery}.
   *
   * @param file the file to create, which must not exist
   * @return the size of the file
   * @throws IOException if the file cannot be written
   * @throws InterruptedException if interrupted
   */
  public long backup(Path file) throws IOException, InterruptedException {
    try (var draft = new BackupDraft(file)) {
      BackupFormat.write(
          Waiting.on(store.capture())::writeTo, new BufferedOutputStream(draft.sink()));
      return draft.commit();
    }
  }

  /** Returns the NATS listen address, or empty if the server is disabled. */
  public Optional<InetSocketAddress> address() {
    return Optional.ofNullable(server).map(NatsServer::address);
  }

  /**
   * Returns the client URL, such as {@code nats://127.0.0.1:4222}, or empty if the server is
   * disabled.
   */
  public Optional<String> url() {
    return address().map(at -> "nats://" + hostOf(at) + ":" + at.getPort());
  }

  /** Returns the HTTP listen address, or empty if HTTP is disabled. */
  public Optional<InetSocketAddress> httpAddress() {
    return Optional.ofNullable(http).map(MonitoringServer::address);
  }

  /**
   * Returns the HTTP base URL, such as {@code http://127.0.0.1:8222}, or empty if HTTP is disabled.
   */
  public Optional<String> httpUrl() {
    return Optional.ofNullable(http)
        .map(pages ->
            pages.scheme() + "://" + hostOf(pages.address()) + ":" + pages.address().getPort());
  }

  /**
   * Replaces the access rules and reloads certificates, blocking on file I/O. Clients whose access
   * was revoked or changed are disconnected.
   *
   * @param access the new rules
   * @param encryption the TLS options, which may differ from startup only in file names, or null if
   *     TLS is off
   * @throws InvalidArgumentException if {@link Builder#check} would refuse a new certificate or
   *     key, including those for peers; nothing is changed
   */
  public void reload(AccessRules access, @Nullable TlsOptions encryption) {
    reloader.reload(access, encryption);
  }

  /**
   * Adds the files from which this node was configured to what {@code holdfast status} checks.
   *
   * @param check throws if the files are refused, and otherwise returns those for peers; may block
   */
  public void checkFilesWith(Supplier<Optional<PeerTls>> check) {
    reloader.reports().restartCheck().include(check);
  }

  /** Stops serving, then closes the store. Idempotent; bounded in time. */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    log.info("Stopping Holdfast: data {}", place);
    long startNanos = System.nanoTime();
    if (http != null) {
      http.closing();
    }
    if (server != null) {
      server.close();
    }
    store.close();
    if (http != null) {
      http.close();
    }
    reloader.certificates().close();
    scheduler.close();
    removeMeters.run();
    log.info(
        "Stopped after {}", DurationText.display(Duration.ofNanos(System.nanoTime() - startNanos)));
  }

  /**
   * Simulates a crash for tests by dropping all connections without transferring leadership.
   * Acknowledged writes remain in the data directory, which can be reopened when this returns.
   * Idempotent and bounded in time.
   */
  public void halt() {
    cutOff.run();
    if (server != null) {
      server.abort();
    }
    close();
  }

  private static String hostOf(InetSocketAddress at) {
    String host = at.getHostString();
    return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
  }

  /** Configures and starts a {@link HoldfastNode}. Not thread-safe. */
  public static final class Builder {
    private @Nullable Path data;
    private boolean memory;
    private boolean serving;
    private boolean insecure;
    private boolean exposeMetrics;
    private AccessRules access = AccessRules.OPEN;
    private @Nullable TlsOptions tls;
    private Consumer<ServerOptions.Builder> limits = options -> {};
    private String host = "127.0.0.1";
    private int port;
    private @Nullable HttpSettings http;
    private @Nullable MeterRegistry meters;
    private ScrubOptions scrub = ScrubOptions.DEFAULT;
    private Disk disk = Disk.real();
    private DiskLimits diskLimits = DiskLimits.DEFAULT;
    private @Nullable QuotaSetting quota;
    private @Nullable String name;
    private Map<String, InetSocketAddress> nodes = Map.of();
    private boolean begins;
    private @Nullable String joinToken;
    private @Nullable PeerTls peerTls;
    private @Nullable Duration electionTimeout;
    private @Nullable String advertise;
    private Consumer<Throwable> onFatal = failure -> {};

    private Builder() {}

    /**
     * Stores data on disk.
     *
     * @param directory the data directory, created if missing
     * @return this builder
     */
    public Builder data(Path directory) {
      data = directory;
      return this;
    }

    /**
     * Stores data in memory only, for tests and experiments.
     *
     * @return this builder
     */
    public Builder memory() {
      memory = true;
      return this;
    }

    /**
     * Serves NATS clients on the loopback address.
     *
     * @param clientPort the port, or 0 for a free one
     * @return this builder
     */
    public Builder listen(int clientPort) {
      return listen("127.0.0.1", clientPort);
    }

    /**
     * Serves NATS clients. A non-loopback address requires both {@link #access} and {@link #tls},
     * or {@link #insecure}.
     *
     * @param clientHost the host to bind
     * @param clientPort the port, or 0 for a free one
     * @return this builder
     */
    public Builder listen(String clientHost, int clientPort) {
      serving = true;
      host = clientHost;
      port = clientPort;
      return this;
    }

    /**
     * Enables authentication and authorization. By default, all clients have full access.
     *
     * @param rules the users and their permissions
     * @return this builder
     */
    public Builder access(AccessRules rules) {
      access = rules;
      return this;
    }

    /**
     * Enables TLS for client connections.
     *
     * @param files the certificates and key
     * @return this builder
     */
    public Builder tls(TlsOptions files) {
      tls = files;
      return this;
    }

    /**
     * Allows non-loopback addresses without authentication or TLS.
     *
     * @return this builder
     */
    public Builder insecure() {
      insecure = true;
      return this;
    }

    /**
     * Customizes server limits, such as the maximum message size. This builder's address, access,
     * TLS and metrics settings take precedence.
     *
     * @param further modifies the server options
     * @return this builder
     */
    public Builder limits(Consumer<ServerOptions.Builder> further) {
      limits = further;
      return this;
    }

    /**
     * Enables the read-only HTTP endpoints {@code /metrics}, {@code /healthz}, {@code /readyz} and
     * {@code /status} on the loopback address.
     *
     * @param httpPort the port, or 0 for a free one
     * @return this builder
     */
    public Builder http(int httpPort) {
      return http("127.0.0.1", httpPort);
    }

    /**
     * Enables the HTTP endpoints. A non-loopback address requires {@link #exposeMetrics} or {@link
     * #insecure}.
     *
     * @param httpHost the host to bind
     * @param httpPort the port, or 0 for a free one
     * @return this builder
     */
    public Builder http(String httpHost, int httpPort) {
      http = new HttpSettings(httpHost, httpPort, false);
      return this;
    }

    /**
     * Serves the HTTP endpoints over TLS instead, with the certificate of {@link #tls}. On a node
     * with {@link #access users}, other machines may then use the console.
     *
     * @param httpsHost the host to bind
     * @param httpsPort the port, or 0 for a free one
     * @return this builder
     */
    public Builder https(String httpsHost, int httpsPort) {
      http = new HttpSettings(httpsHost, httpsPort, true);
      return this;
    }

    /**
     * Allows a non-loopback HTTP address for {@code /healthz}, {@code /readyz} and {@code
     * /metrics}. Other pages are served only to local clients.
     *
     * @return this builder
     */
    public Builder exposeMetrics() {
      exposeMetrics = true;
      return this;
    }

    /**
     * Publishes metrics. Two nodes need separate registries or different common tags.
     *
     * @param registry the registry, which the caller remains responsible for closing
     * @return this builder
     */
    public Builder meters(MeterRegistry registry) {
      meters = registry;
      return this;
    }

    /**
     * Sets the delay between background checks for file corruption.
     *
     * @param period the delay; 1 hour by default
     * @return this builder
     * @throws InvalidArgumentException if it is below 1 ms
     */
    public Builder scrubEvery(Duration period) {
      if (period.toMillis() < 1) {
        throw new InvalidArgumentException(
            "invalid scrub period " + DurationText.display(period) + ": expected at least 1 ms");
      }
      scrub = scrub.every(period);
      return this;
    }

    /**
     * Sets how long a disk operation may take before the node stops. Operations are logged after 1
     * s or half this limit, whichever is shorter.
     *
     * @param limit the limit; 20 s by default
     * @return this builder
     * @throws InvalidArgumentException if it is below 10 ms
     */
    public Builder hungDiskAfter(Duration limit) {
      if (limit.toMillis() < 10) {
        throw new InvalidArgumentException(
            "invalid hung-disk limit " + DurationText.display(limit) + ": expected at least 10 ms");
      }
      diskLimits = DiskLimits.DEFAULT.hungAfter(limit);
      return this;
    }

    /** Replaces the file system, so that tests can fill it or slow it down. */
    Builder disk(Disk other) {
      disk = other;
      return this;
    }

    /**
     * Limits the size of the in-memory state. Writes that would exceed it are rejected. The quota
     * persists until changed, and applies to the whole cluster. The default is a quarter of the
     * heap.
     *
     * @param bytes the limit, as measured by {@code StateUsage}
     * @return this builder
     * @throws InvalidArgumentException if it is below 1
     */
    public Builder quota(long bytes) {
      quota = QuotaSetting.of(bytes);
      return this;
    }

    /**
     * Removes the stored or default quota, so that only memory limits the state.
     *
     * @return this builder
     */
    public Builder noQuota() {
      quota = QuotaSetting.NONE;
      return this;
    }

    /**
     * Sets this node's name in the {@link #cluster}.
     *
     * @param own the name
     * @return this builder
     */
    public Builder node(String own) {
      name = own;
      return this;
    }

    /**
     * Makes this node a member of a Raft cluster, which is available while a majority of its nodes
     * are. The node starts before a leader is elected; requests wait for one until they time out. A
     * node that loses its data must be replaced with {@link ClusterControl#heal}.
     *
     * <p>A single address converts a standalone store into a cluster that others can join.
     * Non-loopback addresses require {@link #peerTls} or {@link #insecure}.
     *
     * @param addresses all peer addresses by node name, identical on every node; change one at a
     *     time
     * @return this builder
     */
    public Builder cluster(Map<String, InetSocketAddress> addresses) {
      nodes = Map.copyOf(addresses);
      return this;
    }

    /**
     * Sets the address advertised to clients for failover. The default is the listen address.
     *
     * @param address the address as {@code HOST:PORT}
     * @return this builder
     */
    public Builder clientAdvertise(String address) {
      var _ = PeerAddress.parse("the advertised client endpoint", address); // validates it
      advertise = address;
      return this;
    }

    /**
     * Enables mutual TLS between cluster nodes. All nodes must enable it.
     *
     * @param files the certificates and key
     * @return this builder
     */
    public Builder peerTls(PeerTls files) {
      peerTls = files;
      return this;
    }

    /**
     * Sets the Raft election timeout, which should be equal on all nodes and at least ten network
     * round trips. A longer timeout tolerates slow disks and networks but delays failover.
     *
     * @param time from 100 ms to 1 minute; 1.5 s by default
     * @return this builder
     */
    public Builder electionTimeout(Duration time) {
      electionTimeout = time;
      return this;
    }

    /**
     * Bootstraps a new {@link #cluster} from empty directories. This is safe on every start: a node
     * that lost its directory stops, and rejoins after {@link ClusterControl#heal}.
     *
     * @return this builder
     */
    public Builder newCluster() {
      begins = true;
      return this;
    }

    /**
     * Joins an existing cluster at the address registered for this node. The token can be reused on
     * restarts with the same directory.
     *
     * @param token the result of {@link ClusterControl#add} or {@link ClusterControl#heal}
     * @return this builder
     */
    public Builder join(String token) {
      joinToken = token;
      return this;
    }

    /**
     * Sets the handler for fatal failures, such as a failed disk or a full heap during a write,
     * after which all calls fail. A server typically exits here. The default does nothing.
     *
     * @param listener receives the failure
     * @return this builder
     */
    public Builder onFatal(Consumer<Throwable> listener) {
      onFatal = listener;
      return this;
    }

    /**
     * Starts the node.
     *
     * @return the running node
     * @throws InvalidArgumentException unless exactly one of {@link #data} and {@link #memory} was
     *     chosen
     * @throws io.holdfast.kv.HoldfastException if the directory or a port is unusable; nothing is
     *     left running
     */
    public HoldfastNode start() {
      long startNanos = System.nanoTime();
      NodeAssembly assembly = assembly();
      // Validate before logging the start.
      assembly.check();
      log.info(
          "Starting Holdfast {}: data {}, process {}, Java {}",
          NodeAssembly.version(),
          assembly.place(),
          ProcessHandle.current().pid(),
          Runtime.version().feature());
      HoldfastNode node;
      try {
        node = new HoldfastNode(assembly.open());
      } catch (LinkageError e) {
        throw LibraryVersions.explain(e);
      }
      log.info(
          "Ready after {}", DurationText.display(Duration.ofNanos(System.nanoTime() - startNanos)));
      return node;
    }

    /**
     * Validates the settings and certificates without binding a port or opening the data directory,
     * so the node may be running. Logs a warning for a certificate that expires within 30 days.
     *
     * @throws InvalidArgumentException if they are invalid
     */
    public void check() {
      assembly().checkSettings();
    }

    private NodeAssembly assembly() {
      if (memory == (data != null)) {
        throw new InvalidArgumentException(
            "a node keeps its data either in a directory or in memory: choose one");
      }
      return new NodeAssembly(
          new NodeSettings(
              data,
              serving,
              host,
              port,
              insecure,
              access,
              tls,
              limits,
              http,
              exposeMetrics,
              meters,
              scrub,
              disk,
              diskLimits,
              ClusterSetting.of(name, nodes, begins, joinToken, peerTls, electionTimeout),
              advertise,
              quota),
          onFatal);
    }
  }
}
