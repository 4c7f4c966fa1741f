package io.holdfast.net.internal.wire;

import io.holdfast.kv.Condition;
import io.holdfast.kv.LeaseRef;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;

/**
 * Encodes and decodes a {@link Condition}. The {@code type} names are part of the wire format. Keys
 * are validated later, by the store.
 */
final class ConditionJson {
  private ConditionJson() {}

  static void write(JsonBody body, Condition condition) {
    switch (condition) {
      case Condition.KeyAt at ->
          body.text("type", "key_at").text("key", at.key()).number("revision", at.revision());
      case Condition.KeyAbsent absent -> body.text("type", "key_absent").text("key", absent.key());
      case Condition.KeyUntraced untraced ->
          body.text("type", "key_untraced").text("key", untraced.key());
      case Condition.LeaseAlive alive ->
          body.text("type", "lease_alive").text("lease", alive.lease().toString());
      case Condition.OldestUnder oldest ->
          body.text("type", "oldest_under")
              .text("prefix", oldest.prefix())
              .number("revision", oldest.revision());
      case Condition.NewestUnder newest ->
          body.text("type", "newest_under")
              .text("prefix", newest.prefix())
              .number("revision", newest.revision());
      case Condition.FewerUnder fewer ->
          body.text("type", "fewer_under")
              .text("prefix", fewer.prefix())
              .number("count", fewer.count());
      case Condition.NewestMatching newest ->
          body.text("type", "newest_matching")
              .text("filter", newest.filter())
              .number("revision", newest.revision());
      case Condition.BucketAt at ->
          body.text("type", "bucket_at").number("revision", at.revision());
      case Condition.KeyLive live -> body.text("type", "key_live").text("key", live.key());
      case Condition.LastMessageId last ->
          body.text("type", "last_message_id").text("id", last.id());
      default -> throw new IllegalArgumentException("cannot encode condition " + condition);
    }
  }

  static Condition read(JsonFields fields) {
    return switch (fields.text("type")) {
      case "key_at" -> new Condition.KeyAt(fields.text("key"), fields.number("revision"));
      case "key_live" -> new Condition.KeyLive(fields.text("key"));
      case "key_absent" -> new Condition.KeyAbsent(fields.text("key"));
      case "key_untraced" -> new Condition.KeyUntraced(fields.text("key"));
      case "lease_alive" -> new Condition.LeaseAlive(LeaseRef.parse(fields.text("lease")));
      case "oldest_under" ->
          new Condition.OldestUnder(fields.text("prefix"), fields.number("revision"));
      case "newest_under" ->
          new Condition.NewestUnder(fields.text("prefix"), fields.number("revision"));
      case "fewer_under" -> new Condition.FewerUnder(fields.text("prefix"), fields.number("count"));
      case "newest_matching" ->
          new Condition.NewestMatching(fields.text("filter"), fields.number("revision"));
      case "bucket_at" -> new Condition.BucketAt(fields.number("revision"));
      case "last_message_id" -> new Condition.LastMessageId(fields.text("id"));
      default -> throw fields.wrong("type", "a supported condition type");
    };
  }
}
