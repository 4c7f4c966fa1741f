package io.holdfast.node.internal.assembly;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.QuotaControl;
import io.holdfast.kv.internal.Release;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.internal.wire.InfoReply;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.connection.RequestService;
import io.holdfast.net.server.internal.extension.AdminService;
import io.holdfast.net.server.internal.extension.ClusterService;
import io.holdfast.net.server.internal.extension.ExtensionService;
import io.holdfast.net.server.internal.http.HttpEndpoint;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.node.internal.ClusterMeters;
import io.holdfast.node.internal.ClusterStatusPoller;
import io.holdfast.node.internal.CredentialReports;
import io.holdfast.node.internal.HttpAccess;
import io.holdfast.node.internal.HttpExtension;
import io.holdfast.node.internal.NodeCertificates;
import io.holdfast.node.internal.NodeFindings;
import io.holdfast.node.internal.QuotaManager;
import io.holdfast.node.internal.RestartCheck;
import io.holdfast.raft.internal.listener.StorageListener;
import io.holdfast.raft.internal.listener.StorageView;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.store.DurableNode;
import io.holdfast.raft.internal.store.DurableStore;
import io.holdfast.raft.internal.write.BatchLimits;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens a node's components and closes them again if startup fails. Single-use and not thread-safe.
 */
public final class NodeAssembly {
  private static final Duration NAME_TIMEOUT = Duration.ofMinutes(1);

  private final NodeSettings settings;
  private final LivenessPage liveness = new LivenessPage();
  private final Consumer<Throwable> onFatal;
  private final OpenedStorage storage = new OpenedStorage();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  public NodeAssembly(NodeSettings settings, Consumer<Throwable> onFatal) {
    this.settings = settings;
    this.onFatal = onFatal;
  }

  /** Describes the data location for log messages. */
  public String place() {
    return settings.data() == null ? "in memory" : "in " + settings.data();
  }

  /** Validates the settings first, so that a node that cannot listen creates no directory. */
  public void check() {
    ClusterSetting cluster = settings.cluster();
    if (cluster != null) {
      cluster.awaitOwnName(NAME_TIMEOUT);
    }
    InetAddress httpHost = settings.httpHost();
    if (settings.serving()) {
      NatsServer.listenAddress(settings.server(null)).check();
    }
    HttpSettings http = settings.http();
    if (http != null && httpHost != null) {
      HttpEndpoint.listenAddress(httpHost, http.port()).check();
    }
    if (cluster != null) {
      check(cluster);
      cluster.check(settings.insecure());
      cluster.warn();
    }
  }

  /** Runs the checks that do not depend on free ports, and loads the certificates. */
  public void checkSettings() {
    var unusedHost = settings.httpHost();
    if (settings.serving()) {
      var _ = NatsServer.listenAddress(settings.server(null));
    }
    ClusterSetting cluster = settings.cluster();
    if (cluster != null) {
      check(cluster);
      cluster.checkSettings(settings.insecure());
      cluster.warn();
    }
    NodeCertificates certificates = settings.certificates();
    var _ = certificates.check(settings.tlsInUse(settings.tls()));
    certificates.warn(Instant.now());
  }

  private void check(ClusterSetting cluster) {
    if (settings.data() == null) {
      throw new InvalidArgumentException(
          "a cluster node requires a data directory to persist its Raft log and vote");
    }

    if (settings.serving()) {
      cluster.checkApart(settings.host(), settings.port(), "clients");
    }
    HttpSettings http = settings.http();
    if (http != null) {
      cluster.checkApart(http.host(), http.port(), "HTTP");
    }
  }

  /** Opens everything; when that fails, nothing is left running. */
  public NodeParts open() {
    try {
      return openParts();
    } catch (RuntimeException e) {
      opened.forEach(part -> closeAfter(e, part));
      throw e;
    }
  }

  private NodeParts openParts() {
    NodeCertificates certificates = settings.certificates();
    opened.push(certificates);
    HttpEndpoint endpoint = bindHttp(certificates);
    NodeMeters shown = settings.http() == null ? null : NodeMeters.beside(settings.meters());
    MeterRegistry registry = shown == null ? settings.meters() : shown.registry();
    if (shown != null) {
      shown.ours().forEach(opened::push);
    }
    var scheduler = ThreadScheduler.create("holdfast");
    opened.push(scheduler);
    DurableNode node = store(scheduler, certificates, registry);
    LocalStore store = node.store();
    opened.push(store);
    QuotaSetting configured = settings.quota();
    var quota = new QuotaManager(node, configured == null ? null : configured.bytes(), scheduler);
    quota.start();
    Optional<ClusterStatusPoller> poller =
        node.cluster().map(cluster -> new ClusterStatusPoller(cluster::status, scheduler));
    ClusterSetting member = settings.cluster();
    var restart =
        new RestartCheck(
            settings.name(),
            node.cluster().orElse(null),
            member == null ? null : member.options().tls(),
            certificates.peers());
    var findings =
        new NodeFindings(
            settings.name(), store.view(), node.link().orElse(null), certificates, scheduler);
    findings.start();
    var reports =
        new CredentialReports(
            settings.name(), certificates, node.link().orElse(null), restart, findings);
    NatsServer server =
        settings.serving() ? serve(node, quota, scheduler, poller, reports, registry) : null;
    if (server != null) {
      opened.push(server);
    }
    Runnable removeMeters = registry == null ? () -> {} : clusterMeters(registry, poller);
    opened.push(removeMeters::run);
    certificates.start(scheduler, registry);
    MonitoringServer pages =
        shown == null ? null : pages(endpoint, node, server, shown, certificates, reports);
    return new NodeParts(
        place(),
        scheduler,
        node,
        quota,
        new NodeReloader(settings, certificates, reports, server, pages),
        removeMeters);
  }

  private Runnable clusterMeters(MeterRegistry registry, Optional<ClusterStatusPoller> poller) {
    ClusterSetting cluster = settings.cluster();
    var meters = new ClusterMeters(registry, cluster == null ? null : cluster.options().self());
    poller.ifPresent(status -> status.subscribe(meters::update));
    return meters::close;
  }

  private DurableNode store(
      ThreadScheduler scheduler, NodeCertificates certificates, @Nullable MeterRegistry registry) {
    Path directory = settings.data();
    if (directory == null) {
      return DurableNode.alone(MemoryStore.open(scheduler, registry, this::failed));
    }
    var options =
        DurableStoreOptions.at(directory)
            .scheduler(scheduler)
            .scrub(settings.scrub())
            .disk(settings.disk())
            .diskLimits(settings.diskLimits())
            .listener(storage)
            .batches(batchLimits())
            .onFatal(this::failed);
    ClusterSetting cluster = settings.cluster();
    if (cluster != null) {
      options.cluster(cluster.options());
    }
    return DurableStore.openNode(
        (registry == null ? options : options.meters(registry)).build(), certificates.peers());
  }

  private void failed(Throwable failure) {
    liveness.fail();
    onFatal.accept(failure);
  }

  /** Scales the pending writes with the heap, since the quota does not count them. */
  private static BatchLimits batchLimits() {
    BatchLimits usual = BatchLimits.DEFAULT;
    return new BatchLimits(
        usual.batchCommands(),
        usual.batchBytes(),
        usual.batchesUnderWay(),
        usual.commandsInFlight(),
        Math.min(usual.bytesInFlight(), Runtime.getRuntime().maxMemory() / 16),
        usual.reservedCommands(),
        usual.reservedBytes());
  }

  private NatsServer serve(
      DurableNode node,
      QuotaControl quota,
      ThreadScheduler scheduler,
      Optional<ClusterStatusPoller> poller,
      CredentialReports reports,
      @Nullable MeterRegistry registry) {
    ServerOptions options = settings.server(registry);
    var services = new ArrayList<RequestService>();
    services.add(
        new ClusterService(
            node.cluster().orElse(null),
            reports::collect,
            () -> health(node),
            reports::collectRestarts,
            reports::collectFindings));
    services.add(new AdminService(node.store(), quota, scheduler, options.maxPayload()));
    var advertiser = new PeerAdvertiser();
    StorageView disk = storage.view();
    if (disk != null && !disk.cluster().equals(disk.directoryId())) {
      advertiser.setCluster(disk.cluster());
    }
    services.add(
        new ExtensionService(
            node.store(),
            scheduler,
            options.maxPayload(),
            advertiser::leader,
            node.cluster().isEmpty() ? () -> InfoReply.STANDALONE : advertiser::cluster,
            disk == null ? "" : disk.directoryId()));
    NatsServer server =
        NatsServer.start(options, node.store(), node.clusterSize(), reports.link(), services);
    reports.serving(server, settings.access());
    poller.ifPresent(cluster -> cluster.subscribe(server::clusterStatus));
    String own = settings.advertised(server.address());
    node.announce().accept(own);
    poller.ifPresent(
        cluster -> cluster.subscribe(status -> advertiser.advertise(status, server, own)));
    return server;
  }

  private @Nullable HttpEndpoint bindHttp(NodeCertificates certificates) {
    HttpSettings http = settings.http();
    InetAddress host = settings.httpHost();
    if (http == null || host == null) {
      return null;
    }
    HttpEndpoint endpoint =
        MonitoringServer.bind(
            host, http.port(), liveness, http.encrypted() ? certificates::current : null);
    opened.push(endpoint);
    if (http.encrypted() && !settings.serving()) {
      Log.of(NodeAssembly.class)
          .info("TLS for HTTP uses {}", certificates.current().implementation());
    }
    return endpoint;
  }

  private @Nullable MonitoringServer pages(
      @Nullable HttpEndpoint endpoint,
      DurableNode node,
      @Nullable NatsServer server,
      NodeMeters shown,
      NodeCertificates certificates,
      CredentialReports reports) {
    HttpSettings http = settings.http();
    return http == null || endpoint == null
        ? null
        : MonitoringServer.start(
            endpoint,
            liveness,
            new MonitoringEndpoints(
                node.store(), storage.view(), server, certificates, shown.page()),
            settings.insecure(),
            settings.exposeMetrics(),
            extensionNode(node, server, http, shown.registry(), reports),
            shown.ours());
  }

  private HttpExtension.Node extensionNode(
      DurableNode node,
      @Nullable NatsServer server,
      HttpSettings http,
      MeterRegistry registry,
      CredentialReports reports) {
    TlsOptions tls = settings.tls();
    var names = new ArrayList<>(List.of(http.host(), settings.host()));
    if (server != null) {
      names.add(settings.advertised(server.address()).replaceFirst(":[0-9]+$", ""));
    }
    var exposure =
        new HttpAccess.Exposure(
            settings.insecure(),
            server != null && !server.address().getAddress().isLoopbackAddress(),
            tls != null && tls.authorities() != null,
            List.copyOf(names),
            http.encrypted());
    return new HttpExtension.Node(
        settings.name(),
        node.store(),
        node.cluster(),
        () -> health(node),
        reports::collect,
        reports::collectRestarts,
        reports::collectFindings,
        registry,
        new HttpAccess(settings.access(), exposure));
  }

  /** Describes a standalone server as a cluster of one, so that the same checks apply. */
  private CompletionStage<ClusterStatus> health(DurableNode node) {
    if (node.cluster().isPresent()) {
      return node.cluster().get().status();
    }
    StorageView disk = storage.view();
    boolean ready = node.store().writeRefusal().isEmpty() && (disk == null || !disk.isFull());
    boolean slow = disk != null && disk.isSlow();
    var self =
        new ClusterStatus.NodeStatus(
            settings.name(), 1, 0, "", ClusterStatus.Role.LEADER, true, 0, "", "", ready, slow);
    return CompletableFuture.completedStage(new ClusterStatus("", 0, 0, List.of(self)));
  }

  private static void closeAfter(RuntimeException failure, AutoCloseable part) {
    try {
      part.close();
    } catch (Exception e) {
      failure.addSuppressed(e);
    }
  }

  /** Captures the storage view during startup for the HTTP endpoints. */
  private static final class OpenedStorage implements StorageListener {
    private volatile @Nullable StorageView view;

    @Override
    public void opened(StorageView opened) {
      view = opened;
    }

    @Nullable StorageView view() {
      return view;
    }
  }

  public static String version() {
    return Release.of(NodeAssembly.class).orElse("of a development build");
  }
}
