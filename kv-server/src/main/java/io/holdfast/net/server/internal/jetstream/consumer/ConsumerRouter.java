package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.connection.RequestService;
import io.holdfast.net.server.internal.jetstream.consumer.config.AckConfig;
import io.holdfast.net.server.internal.jetstream.consumer.config.AckPolicy;
import io.holdfast.net.server.internal.jetstream.consumer.config.ConsumerConfig;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.protocol.Message;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends each request for a consumer to the node that runs it. The leader runs durable consumers and
 * creates those that clients may share, which keeps their names unique. Watches start on the
 * client's node. Thread-safe.
 */
public final class ConsumerRouter implements RequestService {
  private static final String API = "$JS.API.CONSUMER.";

  /** The subjects that continue with a stream and a consumer name. */
  private static final List<String> PREFIXES =
      List.of(
          "$JS.ACK.",
          "$JS.FC.",
          API + "MSG.NEXT.",
          API + "CREATE.",
          API + "DURABLE.CREATE.",
          API + "INFO.",
          API + "DELETE.");

  private static final int MAX_HOPS = 2;
  private static final int MAX_ATTEMPTS = 60;
  private static final long RETRY_MILLIS = 50;
  private static final int MAX_WAITING_BYTES = 4 << 20;
  private static final int MIN_REQUEST_BYTES = 4096;

  /**
   * The consumer that a request names; {@code watch} if the request creates one that is not shared.
   */
  private record Target(StreamName stream, String name, boolean watch) {}

  private final ClusterConsumers cluster;
  private final List<RequestService> services;
  private final ScheduledExecutorService loop;
  private final java.util.concurrent.Semaphore waiting =
      new java.util.concurrent.Semaphore(MAX_WAITING_BYTES);

  /** Creates a router in front of the {@code services} for this node's consumers. */
  public ConsumerRouter(
      ClusterConsumers cluster, List<RequestService> services, ScheduledExecutorService loop) {
    this.cluster = cluster;
    this.services = services;
    this.loop = loop;
  }

  @Override
  public boolean handles(String subject) {
    return !prefix(subject).isEmpty();
  }

  private static String prefix(String subject) {
    for (String prefix : PREFIXES) {
      if (subject.startsWith(prefix)) {
        return prefix;
      }
    }
    return "";
  }

  @Override
  public void handle(Request request, Reply reply) {
    route(restrict(request), reply, 0, 1);
  }

  private static Request restrict(Request request) {
    String prefix = prefix(request.subject());
    if (request.permissions().isAll()
        || !(prefix.endsWith("CREATE.") || prefix.endsWith("DELETE."))) {
      return request;
    }
    Target target = target(request);
    return target != null
            && DurableAccess.mayChange(
                request.permissions(), target.stream().stream(), target.name())
        ? request
        : DurableAccess.mark(request);
  }

  /** Waits briefly while the consumer's node is unknown or unreachable, as during an election. */
  void route(Request request, Reply reply, int hops, int attempt) {
    Target target = target(request);
    String node =
        target == null ? null : cluster.locate(target.stream(), target.name(), target.watch());
    if (node != null) {
      var message =
          new Message(
              request.subject(), reply.subject(), request.headers().block(), request.payload());
      if (hops < MAX_HOPS && cluster.forward(node, message, hops + 1)) {
        return;
      }
      int bytes = Math.max(MIN_REQUEST_BYTES, message.size());
      if (attempt < MAX_ATTEMPTS && waiting.tryAcquire(bytes)) {
        var _ =
            loop.schedule(
                () -> {
                  waiting.release(bytes);
                  route(request, reply, hops, attempt + 1);
                },
                RETRY_MILLIS,
                TimeUnit.MILLISECONDS);
        return;
      }
    }
    for (RequestService service : services) {
      if (service.handles(request.subject())) {
        service.handle(request, reply);
        return;
      }
    }
  }

  /** Returns null for a request that is malformed or creates a consumer without a name. */
  private static @Nullable Target target(Request request) {
    String prefix = prefix(request.subject());
    String[] tokens = request.subject().substring(prefix.length()).split("\\.", 3);
    StreamName stream = StreamName.ofStream(tokens[0]);
    String name = tokens.length > 1 ? tokens[1] : "";
    boolean watch = false;
    if (prefix.endsWith("CREATE.")) {
      try {
        JsonFields config = RequestBody.parse(request.payload()).objectOrEmpty("config");
        name = name.isEmpty() ? ConsumerConfig.nameIn(config) : name;
        watch =
            config.textOrEmpty("durable_name").isEmpty()
                && AckConfig.read(config).policy() == AckPolicy.NONE
                && (config.flag("mem_storage") || !config.textOrEmpty("deliver_subject").isEmpty());
      } catch (ApiError malformed) {
        return null;
      }
    }
    return stream == null || name.isEmpty() ? null : new Target(stream, name, watch);
  }
}
