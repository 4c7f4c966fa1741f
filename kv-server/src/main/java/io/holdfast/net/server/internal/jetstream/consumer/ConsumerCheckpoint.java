package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.net.internal.json.JsonFields;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state needed to resume a consumer after a restart. If the consumer uses acknowledgements, the
 * sequences cover only acknowledged messages.
 *
 * @param incarnation the bucket's incarnation
 * @param consumerSequence the number of messages delivered
 * @param streamSequence the revision up to which all messages were delivered
 * @param newestOnlyUpTo the revision up to which only each key's latest entry is delivered
 * @param config the consumer's configuration as JSON
 */
record ConsumerCheckpoint(
    Id id,
    long incarnation,
    Instant created,
    long consumerSequence,
    long streamSequence,
    long newestOnlyUpTo,
    Bytes config) {

  record Id(String bucket, String name) {
    static Id of(AbstractConsumer consumer) {
      return new Id(consumer.stream().bucket(), consumer.config().name());
    }

    static Id in(JsonFields line) {
      return new Id(line.textOrEmpty("bucket"), line.textOrEmpty("name"));
    }

    Map<String, Object> json() {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("bucket", bucket);
      json.put("name", name);
      return json;
    }
  }

  /** Returns the file record that deletes a consumer. */
  static Map<String, Object> deletionRecord(AbstractConsumer consumer) {
    Map<String, Object> json = line(Id.of(consumer), consumer.created());
    json.put("ended", true);
    return json;
  }

  /** Returns the full file record, including the configuration. */
  Map<String, Object> fullRecord() {
    Map<String, Object> json = progressRecord();
    json.put("incarnation", incarnation);
    json.put("newest_only_up_to", newestOnlyUpTo);
    json.put("config", config.utf8());
    return json;
  }

  /** Returns the file record that updates only the position. */
  Map<String, Object> progressRecord() {
    Map<String, Object> json = line(id, created);
    json.put("consumer_seq", consumerSequence);
    json.put("stream_seq", streamSequence);
    return json;
  }

  private static Map<String, Object> line(Id id, Instant created) {
    Map<String, Object> json = id.json();
    // Distinguishes consumers of the same name if a record between them is corrupt.
    json.put("created", created.toString());
    return json;
  }

  /** Parses a record written by {@link #fullRecord}. */
  static ConsumerCheckpoint read(JsonFields line) {
    return new ConsumerCheckpoint(
        Id.in(line),
        line.number("incarnation", 0),
        Instant.parse(line.textOrEmpty("created")),
        line.number("consumer_seq", 0),
        line.number("stream_seq", 0),
        line.number("newest_only_up_to", 0),
        Bytes.utf8(line.textOrEmpty("config")));
  }

  /** Applies a later record. Returns null if it deletes the consumer. */
  @Nullable ConsumerCheckpoint apply(JsonFields line) {
    if (!created.toString().equals(line.textOrEmpty("created"))) {
      return this;
    }
    return line.flag("ended")
        ? null
        : new ConsumerCheckpoint(
            id,
            incarnation,
            created,
            line.number("consumer_seq", consumerSequence),
            line.number("stream_seq", streamSequence),
            newestOnlyUpTo,
            config);
  }

  /**
   * Returns whether this checkpoint is for the given bucket and not an earlier one of the same
   * name.
   */
  boolean belongsTo(BucketView bucket) {
    return bucket.id().incarnation() == incarnation
        && (consumerSequence == 0 || streamSequence <= bucket.lastRevision());
  }
}
