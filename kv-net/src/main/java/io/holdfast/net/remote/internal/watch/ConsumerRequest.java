package io.holdfast.net.remote.internal.watch;

import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.StreamClient;
import io.holdfast.net.remote.internal.request.StreamJson;
import java.time.Duration;
import java.util.List;

/**
 * Builds the requests for a watch's ordered push consumer, with heartbeats and flow control.
 *
 * @param name a random consumer name
 * @param filters non-overlapping keys or patterns
 * @param startRevision the first revision for {@link Policy#FROM}
 * @param values whether to include values
 * @param heartbeat the idle heartbeat interval
 */
record ConsumerRequest(
    String bucket,
    String name,
    String deliverSubject,
    List<String> filters,
    Policy policy,
    long startRevision,
    boolean values,
    Duration heartbeat) {
  /** The start position of a consumer. */
  enum Policy {
    /** Starts with the latest entry of each key. */
    LATEST("last_per_subject"),
    /** Starts with all retained entries. */
    ALL("all"),
    /** Starts at a given revision. */
    FROM("by_start_sequence");

    private final String wire;

    Policy(String wire) {
      this.wire = wire;
    }
  }

  /** Returns the request that creates the consumer. */
  Outgoing create() {
    String stream = StreamJson.stream(bucket);
    String prefix = StreamJson.keyPrefix(bucket);
    boolean single = filters.size() == 1;
    String subject = StreamClient.API + "CONSUMER.CREATE." + stream + "." + name;
    if (single) {
      subject += "." + prefix + filters.get(0);
    }
    return new Outgoing(
        subject,
        JsonBody.of(body ->
            body.text("stream_name", stream)
                .text("action", "create")
                .object("config", config -> config(config, prefix, single))));
  }

  private void config(JsonBody config, String prefix, boolean single) {
    config
        .text("name", name)
        .text("deliver_subject", deliverSubject)
        .text("deliver_policy", policy.wire);
    if (policy == Policy.FROM) {
      config.number("opt_start_seq", startRevision);
    }
    if (single) {
      config.text("filter_subject", prefix + filters.get(0));
    } else {
      config.texts("filter_subjects", filters.stream().map(filter -> prefix + filter).toList());
    }
    config
        .text("ack_policy", "none")
        .number("max_deliver", 1)
        .text("replay_policy", "instant")
        .flag("flow_control", true)
        .number("idle_heartbeat", heartbeat.toNanos())
        .flag("mem_storage", true)
        .number("num_replicas", 1)
        .optionalFlag("headers_only", !values);
  }

  /** Returns the request for the consumer's state. */
  Outgoing info() {
    return new Outgoing(
        StreamClient.API + "CONSUMER.INFO." + StreamJson.stream(bucket) + "." + name, Bytes.EMPTY);
  }

  /** Returns the subject that deletes the consumer. */
  String deleteSubject() {
    return StreamClient.API + "CONSUMER.DELETE." + StreamJson.stream(bucket) + "." + name;
  }
}
