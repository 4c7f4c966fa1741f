package io.holdfast.net.server.internal.jetstream.publish;

import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.AuthorHeader;
import io.holdfast.kv.internal.BucketMode;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.net.internal.wire.Subjects;
import io.holdfast.net.server.internal.access.AuditLog;
import io.holdfast.net.server.internal.access.Authorship;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.PublishHeaders;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Handles the publishes that affect more than their own key: wildcard purges and imports.
 * Thread-safe.
 */
record BulkWrites(LocalStore store) {
  /**
   * The header {@code <last revision>/<revision>[/<created>]}. Without a time, only the revision
   * advances.
   */
  static final String IMPORT = "Holdfast-Import";

  private static final Pattern IMPORT_FORM =
      Pattern.compile("(\\d{1,16})/(\\d{1,16})(?:/([0-8]?\\d{1,18}))?");

  static boolean isWildcardPurge(Command.Write write) {
    return write.operations().get(0) instanceof Operation.Purge purge
        && write.conditions().isEmpty()
        && !Subjects.isLiteral(purge.key())
        && Subjects.isPattern(purge.key());
  }

  /** Removes the matching keys. A key cannot contain a wildcard, so no marker is stored. */
  void purge(StreamName name, String filter, Request request, Reply reply) {
    authorize(
        request,
        request.permissions().mayPublishAll(request.subject()),
        "a wildcard purge needs permission to write every matching key");
    BucketView bucket = store.view().bucket(name.bucket());
    if (bucket == null || BucketMode.of(bucket.config()) == BucketMode.MIRROR) {
      reply.noResponders();
      return;
    }
    if (!bucket.config().flags().allowRollup()) {
      throw new ApiError(500, 10111, "rollup not permitted");
    }
    AuditLog.purge(
        request.client(), "requested a purge of " + filter + " in bucket " + name.bucket());
    submit(
        name,
        new Command.PurgeEntries(name.bucket(), filter, Long.MAX_VALUE, 0),
        bucket::lastRevision,
        reply);
  }

  /** Stores an entry with the revision and time that it had on another server. */
  void importEntry(
      StreamName name, Command.Write write, PublishHeaders headers, Request request, Reply reply) {
    authorize(
        request,
        request.permissions().mayPublish("$JS.API.STREAM.UPDATE." + name.stream()),
        "an import needs permission to manage the bucket");
    Matcher parts = IMPORT_FORM.matcher(headers.required(IMPORT));
    if (!parts.matches()
        || !write.conditions().isEmpty()
        || headers.lease() != null
        || Long.parseLong(parts.group(2)) <= Long.parseLong(parts.group(1))) {
      throw ApiError.malformedExtension(
          IMPORT
              + " must be <last revision>/<higher revision>[/<epoch nanoseconds>], without conditions or a lease");
    }
    long revision = Long.parseLong(parts.group(2));
    List<Command.Import.Item> items =
        parts.group(3) == null
            ? List.of()
            : List.of(
                new Command.Import.Item(
                    revision,
                    Long.parseLong(parts.group(3)),
                    Authorship.ofImport(
                        store, write, headers.get(AuthorHeader.NAME), request.user())));
    submit(
        name,
        new Command.Import(name.bucket(), false, Long.parseLong(parts.group(1)), revision, items),
        () -> revision,
        reply);
  }

  private static void authorize(Request request, boolean permitted, String reason) {
    if (!permitted) {
      AuditLog.denied(request.client(), reason);
      throw new ApiError(403, 20014, reason);
    }
  }

  private void submit(StreamName name, Command command, LongSupplier revision, Reply reply) {
    reply
        .trackWrite(store.submit(command))
        .whenComplete((outcome, failure) -> {
          if (failure != null) {
            reply.send(PubAck.error(name, ApiError.ofPublish(failure)));
          } else if (outcome instanceof Outcome.Refused refused) {
            PublishService.refuse(name, refused.refusal(), List.of(), reply);
          } else {
            reply.send(PubAck.stored(name, revision.getAsLong(), false));
          }
        });
  }
}
