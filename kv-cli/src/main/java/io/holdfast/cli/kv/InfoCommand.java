package io.holdfast.cli.kv;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.net.remote.internal.bucket.RemoteBucket;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;

/** Prints a bucket's size and settings. */
@Command(
    name = "info",
    aliases = "status",
    description = {
      "Show a bucket's size and settings.",
      "The count of keys includes deleted keys until their markers are removed."
    })
final class InfoCommand extends BucketCommand {
  /** Listing more keys would take seconds. */
  private static final long MAX_LISTED = 50_000;

  private static final int LISTING_SECONDS = 2;

  @Override
  protected int with(Bucket bucket) throws Exception {
    var status = bucket.status();
    var config = status.config();
    var fields = new Fields();
    fields.put("bucket", config.name());
    fields.put("keys", status.keys());
    fields.put("entries", status.entries());
    fields.put("bytes", status.bytes());
    fields.put("last_revision", status.lastRevision());
    fields.put("history", config.history());
    long deleted = deletedKeys(bucket, status);
    if (deleted >= 0) {
      fields.put("deleted_keys", deleted);
    }
    if (json()) {
      fields.put("ttl_ms", config.ttl().toMillis());
      fields.put("marker_ttl_ms", config.limitMarkerTtl().toMillis());
      fields.put("max_value", config.maxValueBytes());
      fields.put("max_bytes", config.maxBytes());
      fields.put("description", config.description());
      out().println(Json.line(fields));
    } else {
      fields.put("ttl", BucketDifference.text(config.ttl()));
      fields.put("marker-ttl", BucketDifference.text(config.limitMarkerTtl()));
      fields.put("max-value", BucketDifference.text(config.maxValueBytes()));
      fields.put("max-bytes", BucketDifference.text(config.maxBytes()));
      fields.put("description", TerminalText.line(config.description()));
      fields.forEach((name, value) ->
          out().println("%-14s %s".formatted(name.replace('_', ' '), value).strip()));
    }
    return ExitCode.DONE;
  }

  /** Lists the live keys if the server has no count. Returns -1 if that is too slow, or fails. */
  private static long deletedKeys(Bucket bucket, BucketStatus status) throws InterruptedException {
    try {
      long counted = bucket instanceof RemoteBucket remote ? Waiting.on(remote.deletedKeys()) : -1;
      if (counted >= 0 || status.entries() > MAX_LISTED) {
        return counted;
      }
      var live = bucket.keysAsync().toCompletableFuture().get(LISTING_SECONDS, TimeUnit.SECONDS);
      return Math.max(0, status.keys() - live.items().size());
    } catch (HoldfastException | ExecutionException | TimeoutException deniedOrSlow) {
      return -1;
    }
  }
}
