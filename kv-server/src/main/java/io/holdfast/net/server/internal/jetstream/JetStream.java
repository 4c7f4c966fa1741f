package io.holdfast.net.server.internal.jetstream;

import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.net.server.internal.connection.RequestService;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.consumer.ClusterConsumers;
import io.holdfast.net.server.internal.jetstream.consumer.ConsumerApi;
import io.holdfast.net.server.internal.jetstream.consumer.ConsumerCheckpointer;
import io.holdfast.net.server.internal.jetstream.consumer.ConsumerFile;
import io.holdfast.net.server.internal.jetstream.consumer.ConsumerRecovery;
import io.holdfast.net.server.internal.jetstream.consumer.ConsumerRegistry;
import io.holdfast.net.server.internal.jetstream.consumer.ConsumerRouter;
import io.holdfast.net.server.internal.jetstream.consumer.ControlService;
import io.holdfast.net.server.internal.jetstream.consumer.DurableConsumers;
import io.holdfast.net.server.internal.jetstream.consumer.PullService;
import io.holdfast.net.server.internal.jetstream.get.DirectBatches;
import io.holdfast.net.server.internal.jetstream.get.DirectGet;
import io.holdfast.net.server.internal.jetstream.get.MessageApi;
import io.holdfast.net.server.internal.jetstream.get.MultiLastReader;
import io.holdfast.net.server.internal.jetstream.publish.AtomicBatches;
import io.holdfast.net.server.internal.jetstream.publish.PublishService;
import io.holdfast.net.server.internal.jetstream.publish.Republisher;
import io.holdfast.net.server.internal.jetstream.publish.StagedBatches;
import io.holdfast.net.server.internal.jetstream.stream.AccountApi;
import io.holdfast.net.server.internal.jetstream.stream.SourceManager;
import io.holdfast.net.server.internal.jetstream.stream.StreamApi;
import io.holdfast.net.server.internal.jetstream.wire.ApiCounts;
import io.holdfast.net.server.internal.jetstream.wire.ApiService;
import io.holdfast.net.server.internal.jetstream.wire.ClusterView;
import io.holdfast.net.server.internal.jetstream.wire.DomainService;
import io.holdfast.net.server.internal.jetstream.wire.StoreReads;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Creates and owns the JetStream services and consumers for one store. Thread-safe. */
public final class JetStream implements AutoCloseable {
  private static final int MAX_WAITING_SCANS = 64;
  private static final long IDLE_SECONDS = 30;

  private final List<RequestService> services;
  private final ConsumerRegistry consumers;
  private final @Nullable ConsumerCheckpointer checkpointer;
  private final ThreadPoolExecutor scans;
  private final ThreadPoolExecutor listings;
  private final Runnable stopListeners;
  private final ClusterView cluster;
  private final ClusterConsumers allConsumers;

  private JetStream(
      List<RequestService> services,
      ConsumerRegistry consumers,
      @Nullable ConsumerCheckpointer checkpointer,
      ThreadPoolExecutor scans,
      ThreadPoolExecutor listings,
      ClusterView cluster,
      ClusterConsumers allConsumers,
      Runnable stopListeners) {
    this.cluster = cluster;
    this.allConsumers = allConsumers;
    this.services = services;
    this.consumers = consumers;
    this.checkpointer = checkpointer;
    this.scans = scans;
    this.listings = listings;
    this.stopListeners = stopListeners;
  }

  /**
   * Starts JetStream. Consumers run on {@code loops} and deliver through {@code router}.
   *
   * @param maxReplicas the highest replica count that a bucket may request; must not block
   * @param consumerFile the file that persists consumers, or null for none
   * @param link the other nodes, or null on a standalone server
   */
  public static JetStream start(
      LocalStore store,
      Router router,
      EventLoopGroup loops,
      IntSupplier maxReplicas,
      @Nullable Path consumerFile,
      @Nullable ClusterLink link,
      String clusterName) {
    var cluster = new ClusterView(link, clusterName);
    ConsumerCheckpointer checkpointer =
        consumerFile == null ? null : new ConsumerCheckpointer(new ConsumerFile(consumerFile));
    var consumers = new ConsumerRegistry(checkpointer, store::isIsolated);
    router.addListener(consumers);
    var reads = new StoreReads(store, loops);
    // Full bucket scans run here, one at a time, to keep them off the event loops.
    var scans =
        new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING_SCANS),
            DaemonThreads.named("holdfast-net-scans"));
    scans.allowCoreThreadTimeOut(true);
    var listings =
        new ScheduledThreadPoolExecutor(
            1,
            DaemonThreads.named("holdfast-net-listings"),
            new ThreadPoolExecutor.DiscardPolicy());
    listings.setRemoveOnCancelPolicy(true);
    listings.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    var sourcing = new SourceManager(store, loops.next());
    sourcing.start();
    var recovery =
        new ConsumerRecovery(reads, consumers, router, () -> selectLoop(loops), listings);
    var allConsumers = new ClusterConsumers(cluster, recovery);
    var durables = new DurableConsumers(store, cluster, consumers, router, listings);
    var streams =
        new StreamApi(
            store, reads, consumers, allConsumers, cluster, router, sourcing, scans, maxReplicas);
    var messages = new MessageApi(store, reads, scans);
    var consumerApi =
        new ConsumerApi(
            reads,
            consumers,
            allConsumers,
            durables,
            router,
            () -> selectLoop(loops),
            listings,
            maxReplicas);
    var counts = new ApiCounts();
    var account = new AccountApi(reads, allConsumers, counts);
    var api =
        new ApiService(counts, store)
            .route("INFO", "account_info_response", account::info)
            .route("STREAM.CREATE", "stream_create_response", streams::create)
            .route("STREAM.UPDATE", "stream_update_response", streams::update)
            .route("STREAM.INFO", "stream_info_response", streams::info)
            .route("STREAM.DELETE", "stream_delete_response", streams::delete)
            .route("STREAM.NAMES", "stream_names_response", streams::names)
            .route("STREAM.LIST", "stream_list_response", streams::list)
            .route("STREAM.PURGE", "stream_purge_response", streams::purge)
            .route(
                "STREAM.LEADER.STEPDOWN",
                "stream_leader_stepdown_response",
                request -> cluster.stepDown(request, reads))
            .route("STREAM.MSG.GET", "stream_msg_get_response", messages::get)
            .route("STREAM.MSG.DELETE", "stream_msg_delete_response", messages::delete)
            .route("CONSUMER.CREATE", "consumer_create_response", consumerApi::create)
            .route("CONSUMER.DURABLE.CREATE", "consumer_create_response", consumerApi::create)
            .route("CONSUMER.INFO", "consumer_info_response", consumerApi::info)
            .route("CONSUMER.DELETE", "consumer_delete_response", consumerApi::delete)
            .route("CONSUMER.NAMES", "consumer_names_response", consumerApi::names)
            .route("CONSUMER.LIST", "consumer_list_response", consumerApi::list);
    var consumerRouter =
        new ConsumerRouter(
            allConsumers,
            List.of(new PullService(consumers), new ControlService(consumers), api),
            loops.next());
    allConsumers.start(consumerRouter, loops.next());
    durables.start();
    List<RequestService> services =
        List.of(
            new PublishService(
                store, new AtomicBatches(store, new StagedBatches(store::leaseNow, loops))),
            new DirectGet(
                reads, new DirectBatches(new MultiLastReader(store, scans), router, scans)),
            consumerRouter,
            api);
    var all = new ArrayList<>(services);
    all.add(new DomainService(services));
    var republisher = new Republisher(router, cluster);
    store.view().addListener(republisher);
    if (checkpointer != null) {
      var _ =
          recovery
              .restore(checkpointer.load())
              .thenRun(() -> checkpointer.recoveryCompleted(consumers::all));
    }
    return new JetStream(
        List.copyOf(all),
        consumers,
        checkpointer,
        scans,
        listings,
        cluster,
        allConsumers,
        () -> {
          durables.close();
          store.view().removeListener(republisher);
          sourcing.close();
        });
  }

  /** Returns the services in the order in which they must be registered. */
  public List<RequestService> services() {
    return services;
  }

  /** Returns the number of consumers. */
  public int consumers() {
    return consumers.count();
  }

  /** Updates the replica states in stream info. */
  public void clusterStatus(ClusterStatus status) {
    cluster.update(status);
  }

  /** Moves the consumers to another node, if there is one. Call before {@link #close}. */
  public void handOver() {
    stopListeners.run();
    try {
      allConsumers.handOver(checkpointer);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Saves and closes all consumers, and stops republishing and sourcing. Idempotent. */
  @Override
  public void close() {
    allConsumers.stop();
    stopListeners.run();
    if (checkpointer != null) {
      checkpointer.close(consumers.all());
    }
    consumers.closeAll();
    scans.shutdownNow();
    listings.shutdown();
  }

  /**
   * Prefers the current event loop. A client usually receives on the connection that created the
   * consumer, so deliveries need no thread switch.
   */
  private static EventExecutor selectLoop(EventLoopGroup loops) {
    for (EventExecutor loop : loops) {
      if (loop.inEventLoop()) {
        return loop;
      }
    }
    return loops.next();
  }
}
