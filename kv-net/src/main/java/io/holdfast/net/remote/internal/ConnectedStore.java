package io.holdfast.net.remote.internal;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Names;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.RequestRules;
import io.holdfast.kv.internal.WriteTurns;
import io.holdfast.kv.internal.thread.CallerRunsExecutor;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.internal.wire.ExtensionSubject;
import io.holdfast.net.internal.wire.InfoReply;
import io.holdfast.net.internal.wire.LockBuckets;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.bucket.HoldfastReads;
import io.holdfast.net.remote.internal.bucket.HoldfastWrites;
import io.holdfast.net.remote.internal.bucket.PlainReads;
import io.holdfast.net.remote.internal.bucket.PlainWrites;
import io.holdfast.net.remote.internal.bucket.Reads;
import io.holdfast.net.remote.internal.bucket.RemoteBucket;
import io.holdfast.net.remote.internal.bucket.RequestNumbers;
import io.holdfast.net.remote.internal.bucket.Writes;
import io.holdfast.net.remote.internal.connection.ConnectionSettings;
import io.holdfast.net.remote.internal.connection.InfoRequest;
import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import io.holdfast.net.remote.internal.connection.ServerFeatures;
import io.holdfast.net.remote.internal.connection.Transport;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.RemoteListener;
import io.holdfast.net.remote.internal.request.Requester;
import io.holdfast.net.remote.internal.request.StreamClient;
import io.holdfast.net.remote.internal.watch.ConsumerDigests;
import io.holdfast.net.remote.internal.watch.ConsumerListing;
import io.holdfast.net.remote.internal.watch.WatchManager;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** The store that {@code RemoteStore.connect} returns once it has reached a server. Thread-safe. */
public final class ConnectedStore implements KeyValueStore {
  private final boolean holdfast;
  private final Transport transport;
  private final Requester requester;
  private final StreamClient streams;
  private final WatchManager watches;
  private final ConsumerListing consumers;
  private final Reads reads;
  private final Writes writes;
  private final WriteTurns turns;
  private final RemoteBucket.Direct direct;
  private final CallerRunsExecutor callbacks;
  private final Capabilities capabilities;
  private final Runnable closeScheduler;
  private final AtomicBoolean closed = new AtomicBoolean();

  private ConnectedStore(
      Transport transport,
      Requester requester,
      Scheduler scheduler,
      RemoteOptions options,
      Optional<InfoReply> server,
      Runnable closeScheduler) {
    this.holdfast = server.isPresent();
    var numbers = new RequestNumbers(scheduler.clock());
    this.transport = transport;
    this.requester = requester;
    this.closeScheduler = closeScheduler;
    var features = new ServerFeatures(transport, holdfast);
    this.streams = new StreamClient(requester, features);
    this.watches = new WatchManager(transport, requester, streams, scheduler, options, features);
    this.consumers = new ConsumerListing(watches, scheduler, options.requestTimeout());
    var digests = new ConsumerDigests(watches, consumers);
    this.reads =
        holdfast
            ? new HoldfastReads(requester, transport, consumers)
            : new PlainReads(requester, streams, consumers, digests);
    this.writes =
        holdfast
            ? new HoldfastWrites(requester, transport, numbers, options.requestTimeout())
            : new PlainWrites(requester, numbers, reads, streams, features);
    this.turns = new WriteTurns(scheduler.clock(), options.requestTimeout());
    this.direct =
        holdfast
            ? new RemoteBucket.Direct(
                new HoldfastReads(requester.direct(), transport, consumers),
                new HoldfastWrites(
                    requester.direct(), transport, numbers, options.requestTimeout()))
            : new RemoteBucket.Direct(
                new PlainReads(requester.direct(), streams, consumers, digests),
                new PlainWrites(requester.direct(), numbers, reads, streams, features));
    this.callbacks = new CallerRunsExecutor(scheduler);
    this.capabilities =
        server
            .map(info -> holdfast(transport, info))
            .orElseGet(() -> plain(transport, features, options));
    transport.addListener(watches);
    requester.events().opened(transport, requester, watches::open);
  }

  /** Makes one attempt to connect to each server. */
  public static ConnectedStore connect(ConnectionSettings settings) throws InterruptedException {
    Transport transport = ReconnectingTransport.connect(settings);
    try {
      return over(transport, settings.options());
    } catch (RuntimeException | InterruptedException | LinkageError e) {
      transport.close();
      throw e;
    }
  }

  /** Creates a store on an existing transport. */
  public static ConnectedStore over(Transport transport, RemoteOptions options)
      throws InterruptedException {
    Optional<Scheduler> callers = options.scheduler();
    if (callers.isPresent()) {
      return over(transport, callers.get(), options, () -> {});
    }
    var own = ThreadScheduler.create(options.connectionName());
    try {
      return over(transport, own, options, own::close);
    } catch (RuntimeException | InterruptedException e) {
      own.close();
      throw e;
    }
  }

  private static ConnectedStore over(
      Transport transport, Scheduler scheduler, RemoteOptions options, Runnable closeScheduler)
      throws InterruptedException {
    var requester = new Requester(transport, scheduler, options, RemoteListener.of(options));
    transport.addListener(requester);
    return new ConnectedStore(
        transport,
        requester,
        scheduler,
        options,
        transport.serverKind() == Transport.ServerKind.HOLDFAST
            ? Waiting.on(probe(requester))
            : Optional.empty(),
        closeScheduler);
  }

  /** Requests the server's extension info. The result is empty for a standard NATS server. */
  private static CompletionStage<Optional<InfoReply>> probe(Requester requester) {
    return requester
        .futures()
        .read(
            requester
                .send(
                    Call.read(
                        "get server info", new Outgoing(ExtensionSubject.info(), InfoRequest.BODY)))
                .thenApply(reply ->
                    reply.isNoResponders() || reply.error().isPresent()
                        ? Optional.empty()
                        : Optional.of(InfoReply.read(reply.result()))));
  }

  private static Capabilities holdfast(Transport transport, InfoReply info) {
    return new Capabilities(
        "Holdfast server at " + transport.url() + ": " + info.description(),
        true,
        true,
        TtlPrecision.MILLIS,
        info.durability());
  }

  private static Capabilities plain(
      Transport transport, ServerFeatures features, RemoteOptions options) {
    // The greeting of a leaf node says nothing about the servers of another domain.
    boolean cluster =
        transport.serverKind() == Transport.ServerKind.NATS_CLUSTER
            || options.jetStreamDomain().isPresent();
    return new Capabilities(
        "NATS server "
            + features.version()
            + " at "
            + transport.url()
            + ", without owned keys and transactions",
        false,
        false,
        features.ttlPrecision(),
        Durability.UNKNOWN,
        cluster && features.has(ServerFeatures.Feature.REPLICATED_CONDITIONS) ? 3 : 1);
  }

  @Override
  public CompletionStage<Bucket> createBucketAsync(BucketConfig config) {
    return requester
        .futures()
        .write(
            streams.create(RequestRules.check(config)).thenApply(done -> bucketOf(config.name())));
  }

  @Override
  public CompletionStage<Bucket> bucketAsync(String name) {
    Names.checkBucket(name);
    return requester
        .futures()
        .read(streams.bucketState(name, Call.Lane.NORMAL).thenApply(bucketState -> bucketOf(name)));
  }

  @Override
  public CompletionStage<Bucket> updateBucketAsync(BucketConfig config) {
    // A NATS server accepts sources and mappings that these rules do not.
    RequestRules.check(
        holdfast ? config : config.toBuilder().sources(List.of()).republish(null).build());
    return requester
        .futures()
        .write(streams.update(config).thenApply(done -> bucketOf(config.name())));
  }

  @Override
  public CompletionStage<Boolean> deleteBucketAsync(String name) {
    Names.checkBucket(name);
    return requester.futures().write(streams.delete(name));
  }

  @Override
  public CompletionStage<List<BucketStatus>> bucketsAsync() {
    CompletionStage<List<BucketStatus>> all = streams.all();
    return requester.futures().looping().read(all);
  }

  /**
   * {@return the buckets whose locks this user may read, or none if the server does not name them}
   */
  public CompletionStage<List<String>> lockBucketsAsync() {
    var request = new Transport.Outgoing(ExtensionSubject.info(), LockBuckets.request());
    CompletionStage<List<String>> names =
        requester
            .send(Call.read("list the lock buckets", request))
            .thenApply(reply ->
                reply.isNoResponders() || reply.error().isPresent()
                    ? List.of()
                    : LockBuckets.read(reply.result()));
    return requester.futures().read(names);
  }

  StreamClient streams() {
    return streams;
  }

  public Requester requester() {
    return requester;
  }

  private Bucket bucketOf(String name) {
    return new RemoteBucket(
        name,
        reads,
        writes,
        turns,
        streams,
        watches,
        consumers,
        requester.futures(),
        direct,
        callbacks);
  }

  @Override
  public Capabilities capabilities() {
    return capabilities;
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      watches.close();
      requester.close();
      requester.events().closed();
      transport.close();
      closeScheduler.run();
    }
  }
}
