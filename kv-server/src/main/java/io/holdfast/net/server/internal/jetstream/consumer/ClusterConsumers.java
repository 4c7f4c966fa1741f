package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.connection.Routes;
import io.holdfast.net.server.internal.jetstream.wire.ClusterView;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.protocol.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Knows the consumers of all nodes, and moves this node's to another when it stops. A claim is
 * {@code <bucket>.<consumer>}. Thread-safe.
 */
public final class ClusterConsumers implements Routes.Handler {
  private static final Log log = Log.of(ClusterConsumers.class);
  private static final String INFO = "info";
  private static final String ADOPT = "adopt";
  private static final long STEP_MILLIS = 1000;

  private final ClusterView cluster;
  private final ConsumerRecovery recovery;
  private final ConsumerRegistry local;
  private volatile @Nullable Routes routes;
  private volatile @Nullable ConsumerRouter requests;

  public ClusterConsumers(ClusterView cluster, ConsumerRecovery recovery) {
    this.cluster = cluster;
    this.recovery = recovery;
    this.local = recovery.consumers();
  }

  /** Connects to the other nodes, if there are any. */
  public void start(ConsumerRouter router, ScheduledExecutorService loop) {
    ClusterLink link = cluster.link();
    if (link != null) {
      var started = new Routes(recovery.router(), link, loop, this);
      requests = router;
      routes = started;
      local.onChange(consumer -> started.claimChanged(claim(consumer)));
      started.start();
    }
  }

  /**
   * Returns the node for a consumer's requests, which may not be ready, or null to handle them here
   * and now.
   */
  @Nullable String locate(StreamName stream, String name, boolean createsWatch) {
    boolean here = local.find(stream, name) != null;
    if (durables(stream).contains(name)) {
      return here && cluster.isLeader() ? null : cluster.leader();
    }
    Routes others = routes;
    if (here || others == null) {
      return null;
    }
    return others
        .claimant(claim(stream, name))
        .orElse(createsWatch || cluster.isLeader() ? null : cluster.leader());
  }

  boolean forward(String node, Message request, int hops) {
    Routes others = routes;
    return others != null && others.forward(node, request, hops);
  }

  private Set<String> durables(StreamName stream) {
    BucketView bucket = recovery.reads().view(stream);
    return bucket == null ? Set.of() : bucket.consumers().keySet();
  }

  /** Returns the names of a stream's consumers on all nodes. */
  public Set<String> names(StreamName stream) {
    var names = new HashSet<>(durables(stream));
    local.addNames(stream, names);
    Routes others = routes;
    if (others != null) {
      String prefix = claim(stream, "");
      others
          .claims()
          .filter(claim -> claim.startsWith(prefix))
          .forEach(claim -> names.add(claim.substring(prefix.length())));
    }
    return names;
  }

  /** Returns the number of consumers on all nodes. */
  public long count() {
    Routes others = routes;
    return claims().size()
        + (others == null ? 0 : others.claims().count())
        + recovery.reads().store().view().bucketNames().stream()
            .mapToLong(bucket -> durables(new StreamName(bucket)).size())
            .sum();
  }

  /** Returns a consumer's info, or an empty map if it is gone or its node does not respond. */
  CompletableFuture<Map<String, Object>> info(StreamName stream, String name) {
    String node = locate(stream, name, true);
    Routes others = routes;
    if (node == null || others == null || !others.reachable().contains(node)) {
      return info(local.find(stream, name));
    }
    return others
        .call(node, INFO, Bytes.utf8(claim(stream, name)))
        .handle((body, failure) -> failure == null ? JsonFields.parse(body).toMap() : Map.of());
  }

  private CompletableFuture<Map<String, Object>> info(@Nullable AbstractConsumer consumer) {
    return consumer == null
        ? CompletableFuture.completedFuture(Map.of())
        : consumer.info().thenApply(this::json);
  }

  Map<String, Object> json(ConsumerState state) {
    return cluster.describe(state.json(), state.config().durable());
  }

  @Override
  public void forwarded(Request request, Reply reply, int hops) {
    Objects.requireNonNull(requests).route(request, reply, hops, 1);
  }

  @Override
  public CompletionStage<Bytes> answer(String verb, Bytes body) {
    return switch (verb) {
      case INFO -> info(find(body.utf8())).thenApply(JsonBody::ofMap);
      case ADOPT ->
          recovery
              .restore(
                  JsonFields.parse(body).objects("consumers").stream()
                      .map(ConsumerCheckpoint::read)
                      .toList())
              .thenApply(done -> Bytes.EMPTY);
      default -> throw new InvalidArgumentException("unknown request from another node: " + verb);
    };
  }

  @Override
  public List<String> claims() {
    return local.all().stream()
        .filter(each -> !each.config().durable())
        .map(ClusterConsumers::claim)
        .toList();
  }

  @Override
  public long claimedSince(String name) {
    AbstractConsumer consumer = find(name);
    return consumer == null || consumer.config().durable() ? 0 : consumer.created().toEpochMilli();
  }

  /**
   * Keeps the newer of two consumers with one name. Clients recreate a consumer while its node is
   * unreachable.
   */
  @Override
  public void claimed(String name, long since, String node) {
    AbstractConsumer consumer = find(name);
    long own = claimedSince(name);
    if (consumer != null
        && own != 0
        && (own == since ? node.compareTo(cluster.self()) < 0 : own < since)) {
      consumer.markMoving();
      consumer.close();
    }
  }

  private static String claim(AbstractConsumer consumer) {
    return claim(consumer.stream(), consumer.config().name());
  }

  private static String claim(StreamName stream, String name) {
    return stream.bucket() + '.' + name;
  }

  private @Nullable AbstractConsumer find(String claim) {
    int dot = claim.indexOf('.');
    return local.find(new StreamName(claim.substring(0, dot)), claim.substring(dot + 1));
  }

  /** Stops serving the other nodes. */
  public void stop() {
    Routes others = routes;
    if (others != null) {
      others.stop();
    }
  }

  /**
   * Moves the consumers to another node, so that their clients continue as soon as they reconnect.
   * If no node takes them, they stay in this node's file. Blocks for at most a few seconds.
   */
  public void handOver(@Nullable ConsumerCheckpointer file) throws InterruptedException {
    Routes others = routes;
    List<String> nodes = others == null ? List.of() : others.reachable();
    if (others == null || nodes.isEmpty()) {
      return;
    }
    others.stop();
    List<AbstractConsumer> all = local.all();
    all.forEach(AbstractConsumer::markMoving);
    var checkpoints = new ArrayList<ConsumerCheckpoint>();
    if (file != null) {
      file.close(all);
      checkpoints.addAll(file.load());
    }
    try {
      checkpoints.addAll(
          ConsumerCheckpointer.collectCheckpoints(all, config -> !config.durable(), true));
    } catch (TimeoutException e) {
      log.warn("Timed out stopping consumers; clients must recreate them", e);
    }
    // Withdraw the subscriptions first, or the new node would deliver to connections that are
    // closing.
    succeeds(others.leave());
    if (checkpoints.isEmpty()) {
      return;
    }
    Bytes body =
        JsonBody.ofMap(
            Map.of("consumers", checkpoints.stream().map(ConsumerCheckpoint::fullRecord).toList()));
    for (String node : nodes) {
      if (succeeds(others.call(node, ADOPT, body))) {
        log.info("Moved {} consumers to node {}", checkpoints.size(), node);
        if (file != null) {
          file.clear();
        }
        return;
      }
    }
  }

  private static boolean succeeds(CompletableFuture<?> step) throws InterruptedException {
    try {
      step.get(STEP_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      log.debug("A node did not respond while consumers were being moved", e);
      return false;
    }
  }
}
