package io.holdfast.node;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.store.LocalStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.connection.RequestService;
import io.holdfast.net.extension.ClusterService;
import io.holdfast.net.extension.ExtensionService;
import io.holdfast.net.http.HttpEndpoint;
import io.holdfast.net.server.NatsServer;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.node.internal.ClusterMeters;
import io.holdfast.node.internal.ClusterStatusPoller;
import io.holdfast.node.internal.HttpAccess;
import io.holdfast.node.internal.HttpExtension;
import io.holdfast.raft.DurableNode;
import io.holdfast.raft.DurableStore;
import io.holdfast.raft.DurableStoreOptions;
import io.holdfast.raft.StorageListener;
import io.holdfast.raft.StorageView;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens a node's components and closes them again if startup fails. Single-use and not thread-safe.
 */
final class NodeAssembly {
  private final NodeSettings settings;
  private final Consumer<Throwable> onFatal;
  private final OpenedStorage storage = new OpenedStorage();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  NodeAssembly(NodeSettings settings, Consumer<Throwable> onFatal) {
    this.settings = settings;
    this.onFatal = onFatal;
  }

  /** Describes the data location for log messages. */
  String place() {
    return settings.data() == null ? "in memory" : "in " + settings.data();
  }

  /** Validates the settings first, so that a node that cannot listen creates no directory. */
  void check() {
    InetAddress httpHost = settings.httpHost();
    if (settings.serving()) {
      NatsServer.listenAddress(settings.server(null)).check();
    }
    HttpSettings http = settings.http();
    if (http != null && httpHost != null) {
      HttpEndpoint.listenAddress(httpHost, http.port()).check();
    }
    ClusterSetting cluster = settings.cluster();
    if (cluster != null) {
      check(cluster);
    }
  }

  private void check(ClusterSetting cluster) {
    if (settings.data() == null) {
      throw new InvalidArgumentException(
          "a cluster node requires a data directory to persist its Raft log and vote");
    }
    if (settings.quota() != null) {
      throw new InvalidArgumentException(
          "a quota cannot be set when a cluster node starts, because there is no leader "
              + "yet: start it without a quota");
    }
    if (settings.serving()) {
      cluster.checkApart(settings.host(), settings.port(), "clients");
    }
    HttpSettings http = settings.http();
    if (http != null) {
      cluster.checkApart(http.host(), http.port(), "HTTP");
    }
    cluster.check(settings.insecure());
    cluster.warn();
  }

  /** Opens everything; when that fails, nothing is left running. */
  HoldfastNode open() {
    try {
      return openParts();
    } catch (RuntimeException e) {
      opened.forEach(part -> closeAfter(e, part));
      throw e;
    }
  }

  private HoldfastNode openParts() {
    NodeMeters shown = settings.http() == null ? null : NodeMeters.beside(settings.meters());
    MeterRegistry registry = shown == null ? settings.meters() : shown.registry();
    if (shown != null) {
      shown.ours().forEach(opened::push);
    }
    var scheduler = ThreadScheduler.create("holdfast");
    opened.push(scheduler);
    DurableNode node = store(scheduler, registry);
    LocalStore store = node.store();
    opened.push(store);
    QuotaSetting quota = settings.quota();
    if (quota != null) {
      quota.apply(store);
    }
    Optional<ClusterStatusPoller> poller =
        node.cluster().map(cluster -> new ClusterStatusPoller(cluster, scheduler));
    NatsServer server = settings.serving() ? serve(node, scheduler, poller, registry) : null;
    if (server != null) {
      opened.push(server);
    }
    Runnable removeMeters = registry == null ? () -> {} : clusterMeters(registry, poller);
    opened.push(removeMeters::run);
    MonitoringServer pages = shown == null ? null : pages(node, server, shown);
    return new HoldfastNode(place(), scheduler, node, server, pages, removeMeters);
  }

  private Runnable clusterMeters(MeterRegistry registry, Optional<ClusterStatusPoller> poller) {
    ClusterSetting cluster = settings.cluster();
    var meters = new ClusterMeters(registry, cluster == null ? null : cluster.options().self());
    poller.ifPresent(status -> status.subscribe(meters::update));
    return meters::close;
  }

  private DurableNode store(ThreadScheduler scheduler, @Nullable MeterRegistry registry) {
    Path directory = settings.data();
    if (directory == null) {
      return DurableNode.alone(InMemoryStore.open(scheduler, registry));
    }
    var options =
        DurableStoreOptions.at(directory)
            .scheduler(scheduler)
            .scrub(settings.scrub())
            .diskLimits(settings.diskLimits())
            .listener(storage)
            .onFatal(onFatal);
    ClusterSetting cluster = settings.cluster();
    if (cluster != null) {
      options.cluster(cluster.options());
    }
    return DurableStore.openNode((registry == null ? options : options.meters(registry)).build());
  }

  private NatsServer serve(
      DurableNode node,
      ThreadScheduler scheduler,
      Optional<ClusterStatusPoller> poller,
      @Nullable MeterRegistry registry) {
    ServerOptions options = settings.server(registry);
    var services = new ArrayList<RequestService>();
    node.cluster().map(ClusterService::new).ifPresent(services::add);
    var advertiser = new PeerAdvertiser();
    services.add(
        new ExtensionService(node.store(), scheduler, options.maxPayload(), advertiser::leader));
    NatsServer server =
        NatsServer.start(
            options, node.store(), node.clusterSize(), services.toArray(RequestService[]::new));
    String own = settings.advertised(server.address());
    node.announce().accept(own);
    poller.ifPresent(
        cluster -> cluster.subscribe(status -> advertiser.advertise(status, server, own)));
    return server;
  }

  private @Nullable MonitoringServer pages(
      DurableNode node, @Nullable NatsServer server, NodeMeters shown) {
    HttpSettings http = settings.http();
    InetAddress httpHost = settings.httpHost();
    return http == null || httpHost == null
        ? null
        : MonitoringServer.start(
            httpHost,
            http.port(),
            new MonitoringEndpoints(node.store(), storage.view(), server, shown.page()),
            settings.insecure(),
            extensionNode(node, server, http, shown.registry()),
            shown.ours());
  }

  private HttpExtension.Node extensionNode(
      DurableNode node, @Nullable NatsServer server, HttpSettings http, MeterRegistry registry) {
    ClusterSetting cluster = settings.cluster();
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
            List.copyOf(names));
    return new HttpExtension.Node(
        cluster == null ? "standalone" : cluster.options().self(),
        node.store(),
        node.cluster(),
        registry,
        new HttpAccess(settings.access(), exposure));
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
}
