package io.holdfast.net.remote.internal.watch;

import io.holdfast.kv.BucketId;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.EntryKind;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.Ttl;
import io.holdfast.net.internal.wire.GoDuration;
import io.holdfast.net.remote.internal.connection.Transport.Incoming;
import io.holdfast.net.remote.internal.request.StreamJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts stream messages to entries, using the headers defined in NATS ADR-8. */
public final class StoredMessage {
  private static final Pattern MILLIS = Pattern.compile("[1-9][0-9]{0,11}");

  private StoredMessage() {}

  /** Converts a consumer delivery, including its value only if {@code values} is set. */
  static Entry delivered(BucketId bucket, Incoming message, AckSubject delivery, boolean values) {
    String key = message.subject().substring(StreamJson.keyPrefix(bucket.name()).length());
    var stored = new ArrayList<String>(message.headers().size());
    for (int i = 0; i < message.headers().size(); i += 2) {
      String name = message.headers().get(i);
      if (!name.equals("Nats-Msg-Size")) {
        stored.add(name);
        stored.add(message.headers().get(i + 1));
      }
    }
    var headers = Headers.of(stored.toArray(new String[0]));
    Bytes value = values ? message.payload() : Bytes.EMPTY;
    return entry(bucket, key, headers, value, delivery.revision(), delivery.createdEpochNanos());
  }

  public static Entry entry(
      BucketId bucket,
      String key,
      Headers headers,
      Bytes value,
      long revision,
      long createdEpochNanos) {
    String operation = headers.first("KV-Operation").orElse("");
    String reason = headers.first("Nats-Marker-Reason").orElse("");
    EntryKind kind =
        switch (operation.isEmpty() ? reason : operation) {
          case "DEL", "Remove" -> EntryKind.DELETE;
          case "PURGE", "Purge", "MaxAge" -> EntryKind.PURGE;
          default -> EntryKind.PUT;
        };
    return new Entry(
        bucket,
        key,
        kind,
        kind.isMarker() ? reason(reason, headers) : MarkerReason.CLIENT,
        kind.isMarker() ? Bytes.EMPTY : value,
        headers,
        revision,
        createdEpochNanos,
        ttl(headers),
        owner(headers));
  }

  private static MarkerReason reason(String reason, Headers headers) {
    String ours = headers.first("Holdfast-Marker-Reason").orElse("");
    if (ours.equals("lease_ended") || reason.equals("Remove")) {
      return MarkerReason.LEASE_ENDED;
    }
    return reason.equals("MaxAge") ? MarkerReason.EXPIRED : MarkerReason.CLIENT;
  }

  /** Ignores a malformed lease header, so that an application's header cannot break a watch. */
  private static @Nullable LeaseRef owner(Headers headers) {
    try {
      return headers.first("Holdfast-Lease").map(LeaseRef::parse).orElse(null);
    } catch (InvalidArgumentException e) {
      return null;
    }
  }

  /**
   * Parses {@code Holdfast-TTL} or else {@code Nats-TTL}: seconds, a Go duration or {@code never}.
   * A malformed value means no TTL.
   */
  private static Ttl ttl(Headers headers) {
    String text = headers.first("Nats-TTL").orElse("").toLowerCase(Locale.ROOT);
    if (text.isEmpty()) {
      return Ttl.NONE;
    }
    String millis = headers.first("Holdfast-TTL").orElse("");
    if (!millis.isEmpty() && MILLIS.matcher(millis).matches()) {
      return Ttl.of(Duration.ofMillis(Long.parseLong(millis)));
    }
    if (text.equals("never")) {
      return Ttl.NEVER;
    }
    if (text.chars().allMatch(c -> c >= '0' && c <= '9') && text.length() < 10) {
      return new Ttl(Duration.ofSeconds(Long.parseLong(text)).toNanos());
    }
    return GoDuration.parse(text).map(duration -> new Ttl(duration.toNanos())).orElse(Ttl.NONE);
  }
}
