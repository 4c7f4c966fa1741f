package io.holdfast.cli.kv;

import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.BucketStatus;

/** Formats the JSON output of commands that create or edit a bucket. */
final class BucketReply {
  private BucketReply() {}

  static String json(BucketStatus status) {
    return Json.line(
        Fields.of("bucket", status.config().name())
            .and("incarnation", status.incarnation())
            .and("last_revision", status.lastRevision()));
  }
}
