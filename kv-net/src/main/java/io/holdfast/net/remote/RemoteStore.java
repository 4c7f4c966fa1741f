package io.holdfast.net.remote;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Names;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.command.CommandRules;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.extension.ExtensionSubject;
import io.holdfast.net.extension.InfoReply;
import io.holdfast.net.remote.Link.Outgoing;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A key/value store client for a Holdfast or NATS server. Thread-safe. <p>With a Holdfast server it provides linearizable operations, transactions, lease-owned keys and exactly-once writes. With a standard NATS server it provides puts, conditional writes and watches; see {@link #capabilities}. An unsupported operation fails with an error that names the missing feature, except that multiple watch filters are applied on the client if necessary. A standard server counts headers toward the value size and does not notify watches of lost history. <p>Every call completes within the request timeout. While the server is unreachable, calls fail with {@link io.holdfast.kv.UnavailableException}, or with {@link io.holdfast.kv.IndeterminateException} if a write's reply was lost. The client reconnects and resumes watches automatically. Callbacks run on the scheduler's threads.
 */
public final class RemoteStore implements KeyValueStore {
  private final Link link;
  private final Requester requester;
  private final Streams streams;
  private final Watches watches;
  private final Reads reads;
  private final Writes writes;
  private final RemoteBucket.@Nullable Direct direct;
  private final Callbacks callbacks;
  private final Capabilities capabilities;
  private final Runnable closeScheduler;
  private final AtomicBoolean closed = new AtomicBoolean();

  private RemoteStore(
      Link link,
      Requester requester,
      Scheduler scheduler,
      RemoteOptions options,
      Optional<InfoReply> server,
      Runnable closeScheduler) {
    boolean holdfast = server.isPresent();
    var numbers = new RequestNumbers(UUID.randomUUID().toString().replace("-", ""));
    this.link = link;
    this.requester = requester;
    this.closeScheduler = closeScheduler;
    var features = new ServerFeatures(link, holdfast);
    this.streams = new Streams(requester, features);
    this.watches = new Watches(link, requester, streams, scheduler, options, features);
    var consumers = new ConsumerListing(watches, scheduler, options.requestTimeout());
    this.reads =
        holdfast
            ? new HoldfastReads(requester, consumers)
            : new PlainReads(requester, streams, consumers);
    this.writes =
        holdfast
            ? new HoldfastWrites(requester, link, numbers, options.requestTimeout())
            : new PlainWrites(requester, numbers, reads, streams, features);
    this.direct =
        holdfast
            ? new RemoteBucket.Direct(
                new HoldfastReads(requester.direct(), consumers),
                new HoldfastWrites(requester.direct(), link, numbers, options.requestTimeout()))
            : null;
    this.callbacks = new Callbacks(scheduler);
    this.capabilities =
        server.map(info -> holdfast(link, info)).orElseGet(() -> plain(link, features));
    link.listen(watches);
    requester.events().opened(link, requester, watches::open);
  }

  /**
 * Connects to a server and detects its capabilities. Waits up to the connect timeout for each server, plus the request timeout.
 * @param options the servers and connection settings
 * @return the store, which the caller must close
 * @throws io.holdfast.kv.UnavailableException if no server is reachable
 * @throws io.holdfast.kv.UnauthorisedException if the credentials are rejected
 * @throws InterruptedException if interrupted; no connection is left open
 */
  public static KeyValueStore connect(RemoteOptions options) throws InterruptedException {
    Link link = LastingLink.connect(options.connectionSettings());
    try {
      return over(link, options);
    } catch (RuntimeException | InterruptedException e) {
      link.close();
      throw e;
    }
  }

  /**
 * Creates a store on an existing transport.
 */
  static RemoteStore over(Link link, RemoteOptions options) throws InterruptedException {
    Optional<Scheduler> callers = options.scheduler();
    if (callers.isPresent()) {
      return over(link, callers.get(), options, () -> {});
    }
    var own = ThreadScheduler.create(options.connectionName());
    try {
      return over(link, own, options, own::close);
    } catch (RuntimeException | InterruptedException e) {
      own.close();
      throw e;
    }
  }

  private static RemoteStore over(
      Link link, Scheduler scheduler, RemoteOptions options, Runnable closeScheduler)
      throws InterruptedException {
    var requester = new Requester(link, scheduler, options, options.listener());
    link.listen(requester);
    return new RemoteStore(
        link, requester, scheduler, options, Waiting.on(probe(requester)), closeScheduler);
  }

  /**
 * Requests the server's extension info. The result is empty for a standard NATS server.
 */
  private static CompletionStage<Optional<InfoReply>> probe(Requester requester) {
    return Edge.of(
        requester
            .make(
                Call.read(
                    "get server info",
                    new Outgoing(ExtensionSubject.info(), InfoQuestion.BODY)))
            .thenApply(
                reply ->
                    reply.unserved() || reply.error().isPresent()
                        ? Optional.empty()
                        : Optional.of(InfoReply.read(reply.result()))));
  }

  private static Capabilities holdfast(Link link, InfoReply info) {
    return new Capabilities(
        "Holdfast server at " + link.url() + ": " + info.description(),
        true,
        true,
        TtlPrecision.MILLIS,
        info.durability());
  }

  private static Capabilities plain(Link link, ServerFeatures features) {
    return new Capabilities(
        "NATS server "
            + features.version()
            + " at "
            + link.url()
            + ", without owned keys and transactions",
        false,
        false,
        features.ttlPrecision(),
        Durability.UNKNOWN);
  }

  @Override
  public CompletionStage<Bucket> createBucketAsync(BucketConfig config) {
    return Edge.of(
        streams.create(CommandRules.check(config)).thenApply(done -> bucketOf(config.name())));
  }

  @Override
  public CompletionStage<Bucket> bucketAsync(String name) {
    Names.checkBucket(name);
    return Edge.of(streams.standing(name, Call.Lane.NORMAL).thenApply(standing -> bucketOf(name)));
  }

  @Override
  public CompletionStage<Bucket> updateBucketAsync(BucketConfig config) {
    return Edge.of(
        streams.update(CommandRules.check(config)).thenApply(done -> bucketOf(config.name())));
  }

  @Override
  public CompletionStage<Boolean> deleteBucketAsync(String name) {
    Names.checkBucket(name);
    return Edge.of(streams.delete(name));
  }

  @Override
  public CompletionStage<List<BucketStatus>> bucketsAsync() {
    CompletionStage<List<BucketStatus>> all = streams.all();
    return Edge.of(all);
  }

  private Bucket bucketOf(String name) {
    return new RemoteBucket(name, reads, writes, streams, watches, direct, callbacks);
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
      link.close();
      closeScheduler.run();
    }
  }
}
