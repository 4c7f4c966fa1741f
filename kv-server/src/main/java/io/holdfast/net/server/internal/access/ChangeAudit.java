package io.holdfast.net.server.internal.access;

import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.MessageHeader;
import io.holdfast.kv.internal.SettingsLayout;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.text.Excerpt;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Audits applied writes that may change settings. It logs no values, which may be secret.
 *
 * <p>Nothing marks a bucket of settings. A write counts if it has a message, or if a user makes it
 * in a bucket that keeps a history or that named instances follow.
 */
public final class ChangeAudit {
  private static final int MAX_KEYS = 5;
  private static final int MAX_KEY_LENGTH = 80;

  private ChangeAudit() {}

  /** Logs the write if it was applied just now. An anonymous user's name is empty. */
  public static void record(
      LocalStore store, Command.Write write, Outcome outcome, String user, String client) {
    if (!(outcome instanceof Outcome.Written written) || written.duplicate()) {
      return;
    }
    BucketView bucket = store.view().bucket(write.bucket());
    if (bucket == null || Authorship.isForLocks(bucket.config(), write.operations())) {
      return;
    }
    if (hasMessage(write)) {
      AuditLog.explainedChange(client, describe(write, written));
    } else if (!user.isEmpty()
        && (bucket.config().history() > 1
            || store.view().bucket(SettingsLayout.reportsBucket(write.bucket())) != null)) {
      AuditLog.change(client, write.bucket(), () -> describe(write, written));
    }
  }

  private static boolean hasMessage(Command.Write write) {
    for (Operation operation : write.operations()) {
      if (!operation.headers().isEmpty() && message(operation).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private static Optional<String> message(Operation operation) {
    return MessageHeader.in(operation.headers())
        .filter(message -> !message.equals(MessageHeader.REORDERED));
  }

  private static boolean isNeighbour(Operation operation) {
    return MessageHeader.in(operation.headers()).orElse("").equals(MessageHeader.REORDERED);
  }

  private static String describe(Command.Write write, Outcome.Written written) {
    List<Operation> all = write.operations();
    List<Operation> changed =
        all.stream().allMatch(ChangeAudit::isNeighbour)
            ? all
            : all.stream().filter(operation -> !isNeighbour(operation)).toList();
    String keys =
        changed.stream()
            .limit(MAX_KEYS)
            .map(operation -> Excerpt.of(operation.key(), MAX_KEY_LENGTH))
            .collect(Collectors.joining(", "));
    String more = changed.size() > MAX_KEYS ? " and " + (changed.size() - MAX_KEYS) + " more" : "";
    String reason =
        changed.stream()
            .flatMap(operation -> MessageHeader.in(operation.headers()).stream())
            .findFirst()
            .map(message -> ": " + message)
            .orElse("");
    return "changed %s%s in bucket %s at revision %s%s"
        .formatted(keys, more, write.bucket(), written.lastRevision(), reason);
  }
}
