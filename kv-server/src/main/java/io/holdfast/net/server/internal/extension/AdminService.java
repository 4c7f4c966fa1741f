package io.holdfast.net.server.internal.extension;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.QuotaControl;
import io.holdfast.kv.cluster.QuotaStatus;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.json.MalformedJsonException;
import io.holdfast.net.internal.wire.AdminProtocol;
import io.holdfast.net.internal.wire.Subjects;
import io.holdfast.net.internal.wire.Version;
import io.holdfast.net.server.internal.access.AuditLog;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.connection.RequestService;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Handles backup and quota requests. Must be registered before {@link ExtensionService}.
 * Thread-safe and non-blocking.
 *
 * <p>A user with any restriction needs an explicit grant under {@code $HOLDFAST.API.ADMIN.},
 * because a backup contains every bucket (guarantee G40).
 */
public final class AdminService implements RequestService {
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  private final BackupSessions backups;
  private final QuotaControl quota;

  /**
   * Creates the service.
   *
   * @param workers runs one blocking task per backup
   * @param maxReplyBytes the server's {@code max_payload}
   */
  public AdminService(LocalStore store, QuotaControl quota, Executor workers, int maxReplyBytes) {
    this.backups = new BackupSessions(store, workers, maxReplyBytes, IDLE_TIMEOUT);
    this.quota = quota;
  }

  @Override
  public boolean handles(String subject) {
    return subject.equals(AdminProtocol.BACKUP) || subject.equals(AdminProtocol.QUOTA);
  }

  @Override
  public void handle(Request request, Reply reply) {
    answer(request)
        .whenComplete((body, failure) ->
            reply.send(
                failure == null ? body : ErrorMapper.of(Waiting.causeOf(failure)).toReply()));
  }

  private CompletionStage<Bytes> answer(Request request) {
    try {
      authorize(request);
      var fields = JsonFields.parse(request.payload());
      if (!Version.isSupported(fields)) {
        return CompletableFuture.completedFuture(Version.refusal(fields).toReply());
      }
      return request.subject().equals(AdminProtocol.BACKUP)
          ? backup(request, fields)
          : quota(request, fields).thenApply(AdminProtocol::encode);
    } catch (MalformedJsonException | InvalidArgumentException | UnauthorisedException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletionStage<Bytes> backup(Request request, JsonFields fields) {
    if (fields.has("id")) {
      return backups.read(fields.text("id"), fields.number("offset"));
    }
    AuditLog.action(request.client(), "requested a backup");
    return backups.start();
  }

  private CompletionStage<QuotaStatus> quota(Request request, JsonFields fields) {
    if (fields.flag("default")) {
      AuditLog.action(request.client(), "requested the default quota");
      return quota.resetQuota();
    }
    if (!fields.has("quota")) {
      return quota.quota();
    }
    long bytes = fields.number("quota");
    AuditLog.action(request.client(), "requested a quota of " + bytes + " bytes");
    return quota.setQuota(bytes);
  }

  private static void authorize(Request request) {
    boolean granted =
        request.permissions().isAll()
            || request.permissions().publish().allow().stream()
                .anyMatch(allowed ->
                    allowed.startsWith(AdminProtocol.PREFIX)
                        && Subjects.matches(allowed, request.subject()));
    if (!granted) {
      String message =
          ("request to '%s' is not permitted: a restricted user needs this subject or '%s>' "
                  + "in its allow list")
              .formatted(request.subject(), AdminProtocol.PREFIX);
      AuditLog.denied(request.client(), message);
      throw new UnauthorisedException(message);
    }
  }
}
