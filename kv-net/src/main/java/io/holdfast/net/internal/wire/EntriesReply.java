package io.holdfast.net.internal.wire;

import io.holdfast.kv.BucketId;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.util.List;

/**
 * The reply to {@code GET} (at most one entry) and {@code LIST}.
 *
 * @param incarnation the bucket's incarnation
 * @param revision the bucket's last revision at the time of the read
 * @param entries the entries, in revision order
 */
public record EntriesReply(long incarnation, long revision, List<Entry> entries) {
  /** Creates a reply with a copy of the entries. */
  public EntriesReply {
    entries = List.copyOf(entries);
  }

  /** Encodes this reply as JSON. */
  public Bytes toReply(boolean withValues) {
    return JsonBody.of(body -> write(body, withValues));
  }

  public JsonBody write(JsonBody body, boolean withValues) {
    return body.number("incarnation", incarnation)
        .number("revision", revision)
        .objects("entries", entries, (each, entry) -> EntryJson.write(each, entry, withValues));
  }

  /** Estimates the encoded size, so that an oversized reply can be rejected without encoding it. */
  public long size(boolean withValues) {
    long size = 80;
    for (Entry entry : entries) {
      size += EntryJson.size(entry, withValues);
    }
    return size;
  }

  /** Decodes a successful reply. */
  public static EntriesReply read(JsonFields fields, String bucket) {
    var id = new BucketId(bucket, fields.number("incarnation"));
    return new EntriesReply(
        id.incarnation(),
        fields.number("revision"),
        fields.objects("entries").stream().map(entry -> EntryJson.read(entry, id)).toList());
  }
}
