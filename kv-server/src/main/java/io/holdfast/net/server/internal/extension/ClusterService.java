package io.holdfast.net.server.internal.extension;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.internal.cluster.NodeCredentials;
import io.holdfast.kv.internal.cluster.NodeFinding;
import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.json.MalformedJsonException;
import io.holdfast.net.internal.wire.ClusterReply;
import io.holdfast.net.internal.wire.ClusterVerb;
import io.holdfast.net.internal.wire.FindingsJson;
import io.holdfast.net.internal.wire.RestartJson;
import io.holdfast.net.internal.wire.Version;
import io.holdfast.net.server.internal.access.AuditLog;
import io.holdfast.net.server.internal.access.ExtensionAuthorizer;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.connection.RequestService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles cluster status and membership requests. Must be registered before {@link
 * ExtensionService}. Thread-safe and non-blocking.
 *
 * <p>A user with any restriction needs an explicit grant under {@code $HOLDFAST.API.CLUSTER.} to
 * change the cluster (guarantee G40). Changes are logged.
 */
public final class ClusterService implements RequestService {

  private final @Nullable ClusterControl cluster;
  private final Supplier<CompletionStage<List<NodeCredentials>>> credentials;
  private final Supplier<CompletionStage<ClusterStatus>> health;
  private final Supplier<CompletionStage<List<RestartReport>>> restarts;
  private final Supplier<CompletionStage<List<NodeFinding>>> findings;

  /**
   * Creates the service.
   *
   * @param cluster null on a standalone server, which answers only the requests for reports
   * @param health describes a standalone server as a cluster of one
   */
  public ClusterService(
      @Nullable ClusterControl cluster,
      Supplier<CompletionStage<List<NodeCredentials>>> credentials,
      Supplier<CompletionStage<ClusterStatus>> health,
      Supplier<CompletionStage<List<RestartReport>>> restarts,
      Supplier<CompletionStage<List<NodeFinding>>> findings) {
    this.findings = findings;
    this.restarts = restarts;
    this.health = health;
    this.cluster = cluster;
    this.credentials = credentials;
  }

  @Override
  public boolean handles(String subject) {
    return subject.startsWith(ClusterVerb.PREFIX);
  }

  @Override
  public void handle(Request request, Reply reply) {
    var verb = ClusterVerb.parse(request.subject());
    if (verb.isEmpty() || (cluster == null && !appliesToStandalone(verb.get(), request))) {
      reply.noResponders();
      return;
    }
    answer(verb.get(), request)
        .whenComplete((body, failure) ->
            reply.send(failure == null ? body : ExtensionService.refusal(request, failure)));
  }

  private boolean appliesToStandalone(ClusterVerb verb, Request request) {
    return asksFor("credentials", verb, request)
        || asksFor(RestartJson.FIELD, verb, request)
        || asksFor(FindingsJson.FIELD, verb, request)
        || asksFor("health", verb, request);
  }

  private static boolean asksFor(String flag, ClusterVerb verb, Request request) {
    try {
      return verb == ClusterVerb.STATUS && JsonFields.parse(request.payload()).flag(flag);
    } catch (MalformedJsonException e) {
      return false;
    }
  }

  private CompletionStage<Bytes> answer(ClusterVerb verb, Request request) {
    try {
      authorize(verb, request);
      var fields = JsonFields.parse(request.payload());
      if (!Version.isSupported(fields)) {
        return CompletableFuture.completedFuture(Version.refusal(fields).toReply());
      }
      if (asksFor("health", verb, request)) {
        return health.get().thenApply(ClusterReply::of);
      }
      if (asksFor(FindingsJson.FIELD, verb, request)) {
        return findings.get().thenApply(FindingsJson::write);
      }
      if (asksFor(RestartJson.FIELD, verb, request)) {
        return restarts.get().thenApply(RestartJson::write);
      }
      if (cluster == null || asksFor("credentials", verb, request)) {
        return credentials.get().thenApply(ClusterReply::ofCredentials);
      }
      if (verb == ClusterVerb.STATUS) {
        return cluster.status().thenApply(ClusterReply::of);
      }
      String node = fields.text("node");
      AuditLog.action(
          request.client(), "requested cluster operation " + verb + " for node " + node);
      return switch (verb) {
        case ADD -> cluster.add(node, fields.text("address")).thenApply(ClusterReply::token);
        case HEAL -> cluster.heal(node).thenApply(ClusterReply::token);
        case REMOVE -> cluster.remove(node).thenApply(done -> ClusterReply.done());
        case TRANSFER -> cluster.transfer(node).thenApply(done -> ClusterReply.done());
        case STATUS -> throw new IllegalStateException("STATUS is not a cluster change");
      };
    } catch (MalformedJsonException | InvalidArgumentException | UnauthorisedException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static void authorize(ClusterVerb verb, Request request) {
    if (request.permissions().isAll()) {
      return;
    }
    var authorizer = new ExtensionAuthorizer(request.permissions(), request.subject(), "");
    if (verb == ClusterVerb.STATUS) {
      authorizer.checkClusterStatus();
    } else {
      authorizer.checkClusterChange();
    }
  }
}
