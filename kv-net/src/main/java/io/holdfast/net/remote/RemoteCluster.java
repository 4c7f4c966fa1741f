package io.holdfast.net.remote;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.extension.ClusterReply;
import io.holdfast.net.extension.ClusterVerb;
import io.holdfast.net.extension.Version;
import io.holdfast.net.extension.WireError;
import io.holdfast.net.json.JsonBody;
import io.holdfast.net.json.JsonFields;
import io.holdfast.net.remote.Call.Effect;
import io.holdfast.net.remote.Call.Lane;
import io.holdfast.net.remote.Link.Outgoing;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Administers a Holdfast cluster over a dedicated connection. Thread-safe. <p>A change whose reply is lost is not retried. It fails with {@link IndeterminateException}; call {@link #status} to see whether it was applied.
 */
public final class RemoteCluster implements ClusterControl, AutoCloseable {
  private final Link link;
  private final Requester requester;

  private RemoteCluster(Link link, Requester requester) {
    this.link = link;
    this.requester = requester;
  }

  /**
 * Connects to a cluster node, waiting up to the connect timeout for each server.
 * @param options the servers and connection settings
 * @param scheduler runs callbacks and timeouts; the caller must close it
 * @return the connected client
 * @throws io.holdfast.kv.UnavailableException if no server is reachable
 * @throws io.holdfast.kv.UnauthorisedException if the credentials are rejected
 * @throws InterruptedException if interrupted; no connection is left open
 */
  public static RemoteCluster connect(RemoteOptions options, Scheduler scheduler)
      throws InterruptedException {
    Link link = LastingLink.connect(options.connectionSettings());
    var requester = new Requester(link, scheduler, options, options.listener());
    link.listen(requester);
    return new RemoteCluster(link, requester);
  }

  @Override
  public CompletableFuture<ClusterStatus> status() {
    var message = new Outgoing(ClusterVerb.STATUS.subject(), body(fields -> {}));
    return make(Call.read("get cluster status", message)).thenApply(ClusterReply::status);
  }

  @Override
  public CompletableFuture<String> add(String name, String address) {
    return change(
            ClusterVerb.ADD,
            "add node '" + name + "'",
            fields -> fields.text("node", name).text("address", address))
        .thenApply(ClusterReply::token);
  }

  @Override
  public CompletableFuture<Void> remove(String name) {
    return change(ClusterVerb.REMOVE, name, "remove").thenApply(done -> null);
  }

  @Override
  public CompletableFuture<Void> transfer(String name) {
    return change(ClusterVerb.TRANSFER, name, "transfer leadership to").thenApply(done -> null);
  }

  @Override
  public CompletableFuture<String> heal(String name) {
    return change(ClusterVerb.HEAL, name, "heal").thenApply(ClusterReply::token);
  }

  private CompletableFuture<JsonFields> change(ClusterVerb verb, String name, String what) {
    return change(verb, what + " node '" + name + "'", fields -> fields.text("node", name));
  }

  private CompletableFuture<JsonFields> change(
      ClusterVerb verb, String what, Consumer<JsonBody> content) {
    var message = new Outgoing(verb.subject(), body(content));
    return make(new Call(what, Lane.NORMAL, Effect.ONCE, left -> message));
  }

  private static Bytes body(Consumer<JsonBody> content) {
    return JsonBody.of(
        fields -> {
          fields.number("v", Version.CURRENT);
          content.accept(fields);
        });
  }

  private CompletableFuture<JsonFields> make(Call call) {
    return Edge.of(requester.make(call).thenApply(RemoteCluster::result)).toCompletableFuture();
  }

  private static JsonFields result(Reply reply) {
    if (reply.unserved()) {
      throw new NotFoundException(
          "this server is not a cluster node, or its version does not support cluster requests");
    }
    reply
        .error()
        .ifPresent(
            error -> {
              throw failure(error);
            });
    return reply.result();
  }

  private static HoldfastException failure(WireError error) {
    String told = error.description();
    if (WireErrors.isOverload(error)) {
      return new OverloadedException(told);
    }
    if (WireErrors.isPassing(error)) {
      return new UnavailableException(told);
    }
    return WireErrors.isUnknown(error)
        ? new IndeterminateException(told)
        : new InvalidArgumentException(told);
  }

  /** Closes the connection. Idempotent. */
  @Override
  public void close() {
    requester.close();
    link.close();
  }
}
