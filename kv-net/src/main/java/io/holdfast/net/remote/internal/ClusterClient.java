package io.holdfast.net.remote.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ProgressListener;
import io.holdfast.kv.cluster.QuotaStatus;
import io.holdfast.kv.internal.backup.BackupDraft;
import io.holdfast.kv.internal.cluster.NodeCredentials;
import io.holdfast.kv.internal.cluster.NodeFinding;
import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.AdminProtocol;
import io.holdfast.net.internal.wire.ClusterReply;
import io.holdfast.net.internal.wire.ClusterVerb;
import io.holdfast.net.internal.wire.ErrorCode;
import io.holdfast.net.internal.wire.ExtensionSubject;
import io.holdfast.net.internal.wire.FindingsJson;
import io.holdfast.net.internal.wire.InfoReply;
import io.holdfast.net.internal.wire.RestartJson;
import io.holdfast.net.internal.wire.StatusReply;
import io.holdfast.net.internal.wire.Version;
import io.holdfast.net.internal.wire.WireError;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.ConnectionSettings;
import io.holdfast.net.remote.internal.connection.StoreSurvey;
import io.holdfast.net.remote.internal.connection.Transport;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.ApiFutures;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.Call.Effect;
import io.holdfast.net.remote.internal.request.Call.Lane;
import io.holdfast.net.remote.internal.request.RemoteListener;
import io.holdfast.net.remote.internal.request.Reply;
import io.holdfast.net.remote.internal.request.Requester;
import io.holdfast.net.remote.internal.request.WireErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Implements {@link RemoteCluster}, and collects the reports that {@code holdfast status} checks.
 */
public final class ClusterClient implements RemoteCluster {
  private final ConnectionSettings settings;
  private final Transport transport;
  private final Requester requester;

  private ClusterClient(ConnectionSettings settings, Transport transport, Requester requester) {
    this.settings = settings;
    this.transport = transport;
    this.requester = requester;
  }

  /** Creates a client that closes {@code transport} with itself. */
  public static ClusterClient over(
      Transport transport, ConnectionSettings settings, Scheduler scheduler) {
    RemoteOptions options = settings.options();
    var requester = new Requester(transport, scheduler, options, RemoteListener.of(options));
    transport.addListener(requester);
    return new ClusterClient(settings, transport, requester);
  }

  @Override
  public CompletableFuture<ClusterStatus> status() {
    var message = new Outgoing(ClusterVerb.STATUS.subject(), body(fields -> {}));
    return make(Call.read("get cluster status", message)).thenApply(ClusterReply::status);
  }

  /** {@return the status of the cluster, or of a standalone server as a cluster without an ID} */
  public CompletableFuture<ClusterStatus> health() {
    var message =
        new Outgoing(ClusterVerb.STATUS.subject(), body(fields -> fields.flag("health", true)));
    return make(Call.read("get cluster status", message)).thenApply(ClusterReply::status);
  }

  /** {@return the credentials of the nodes that respond} */
  public CompletableFuture<List<NodeCredentials>> credentials() {
    var message =
        new Outgoing(
            ClusterVerb.STATUS.subject(), body(fields -> fields.flag("credentials", true)));
    return make(Call.read("check the certificates", message)).thenApply(ClusterReply::credentials);
  }

  /** {@return the links and files of the nodes that respond} */
  public CompletableFuture<List<RestartReport>> restartReports() {
    var message =
        new Outgoing(
            ClusterVerb.STATUS.subject(), body(fields -> fields.flag(RestartJson.FIELD, true)));
    return make(Call.read("check the nodes' links and files", message))
        .thenApply(RestartJson::read);
  }

  /** {@return the configured addresses with their stores if these differ, within 2 s} */
  public CompletableFuture<List<String>> conflictingStores() {
    return StoreSurvey.conflicts(settings);
  }

  /** {@return the findings of the nodes that respond} */
  public CompletableFuture<List<NodeFinding>> findings() {
    var message =
        new Outgoing(
            ClusterVerb.STATUS.subject(), body(fields -> fields.flag(FindingsJson.FIELD, true)));
    return make(Call.read("collect the nodes' findings", message)).thenApply(FindingsJson::read);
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

  @Override
  public CompletableFuture<QuotaStatus> quota() {
    return quota(Effect.READ, fields -> {});
  }

  @Override
  public CompletableFuture<QuotaStatus> setQuota(long bytes) {
    return quota(Effect.ONCE, fields -> fields.number("quota", bytes));
  }

  @Override
  public CompletableFuture<QuotaStatus> resetQuota() {
    return quota(Effect.ONCE, fields -> fields.flag("default", true));
  }

  @Override
  public CompletableFuture<Duration> lockDelay() {
    return admin(ExtensionSubject.info(), "get the lock delay", Effect.READ, fields -> {})
        .thenApply(reply -> Duration.ofMillis(InfoReply.read(reply).lockDelayMillis()));
  }

  @Override
  public CompletableFuture<Duration> lockDelay(String bucket) {
    String subject = ExtensionSubject.of(ExtensionSubject.Verb.STATUS, Names.checkBucket(bucket));
    return admin(subject, "get the lock delay", Effect.READ, fields -> {})
        .thenApply(reply -> Duration.ofMillis(StatusReply.read(reply).lockDelayMillis()));
  }

  private CompletableFuture<QuotaStatus> quota(Effect effect, Consumer<JsonBody> content) {
    String description = effect == Effect.READ ? "get the quota" : "set the quota";
    return admin(AdminProtocol.QUOTA, description, effect, content).thenApply(AdminProtocol::quota);
  }

  @Override
  public long backup(Path file, ProgressListener progress)
      throws IOException, InterruptedException {
    try (var draft = new BackupDraft(file)) {
      JsonFields started =
          Waiting.on(admin(AdminProtocol.BACKUP, "start a backup", Effect.READ, fields -> {}));
      String id = started.text("id");
      OutputStream sink = draft.sink();
      long offset = 0;
      for (Bytes chunk = chunk(id, 0); !chunk.isEmpty(); chunk = chunk(id, offset)) {
        sink.write(chunk.toArray());
        offset += chunk.length();
        progress.update(offset, Math.max(offset, started.number("estimated_bytes")));
      }
      return draft.commit();
    }
  }

  private Bytes chunk(String id, long offset) throws InterruptedException {
    return Waiting.on(
            admin(
                AdminProtocol.BACKUP,
                "read the backup",
                Effect.READ,
                fields -> fields.text("id", id).number("offset", offset)))
        .bytes("data");
  }

  private CompletableFuture<JsonFields> admin(
      String subject, String description, Effect effect, Consumer<JsonBody> content) {
    var message = new Outgoing(subject, body(content));
    return make(
        new Call(description, Lane.NORMAL, effect, left -> message),
        "cannot " + description + ": this needs a newer Holdfast server");
  }

  private CompletableFuture<JsonFields> change(ClusterVerb verb, String name, String description) {
    return change(verb, description + " node '" + name + "'", fields -> fields.text("node", name));
  }

  private CompletableFuture<JsonFields> change(
      ClusterVerb verb, String description, Consumer<JsonBody> content) {
    var message = new Outgoing(verb.subject(), body(content));
    return make(new Call(description, Lane.NORMAL, Effect.ONCE, left -> message));
  }

  private static Bytes body(Consumer<JsonBody> content) {
    return JsonBody.of(fields -> {
      fields.number("v", Version.CURRENT);
      content.accept(fields);
    });
  }

  private CompletableFuture<JsonFields> make(Call call) {
    return make(
        call,
        "this server is not a cluster node, or its version does not support cluster requests");
  }

  private CompletableFuture<JsonFields> make(Call call, String unsupported) {
    var fields = requester.send(call).thenApply(reply -> result(reply, unsupported));
    ApiFutures futures = requester.futures();
    return (call.effect() == Effect.READ ? futures.read(fields) : futures.write(fields))
        .toCompletableFuture();
  }

  private static JsonFields result(Reply reply, String unsupported) {
    if (reply.isNoResponders()) {
      throw new NotFoundException(unsupported);
    }
    reply
        .error()
        .ifPresent(error -> {
          throw failure(error);
        });
    return reply.result();
  }

  private static HoldfastException failure(WireError error) {
    String detail = error.description();
    if (error.errCode() == ErrorCode.FORBIDDEN.number()) {
      return new UnauthorisedException(detail);
    }
    if (error.errCode() == ErrorCode.BUCKET_NOT_FOUND.number()) {
      return new NotFoundException(detail);
    }
    if (WireErrors.isOverload(error)) {
      return new OverloadedException(detail);
    }
    if (WireErrors.isRetryable(error)) {
      return new UnavailableException(detail);
    }
    return WireErrors.isIndeterminate(error)
        ? new IndeterminateException(detail)
        : new InvalidArgumentException(detail);
  }

  @Override
  public void close() {
    requester.close();
    transport.close();
  }
}
