package io.holdfast.net.server.internal.access;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Headers;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.internal.wire.DomainSubject;
import io.holdfast.net.internal.wire.ExtensionNames;
import io.holdfast.net.server.internal.protocol.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the parts of a server request other than its subject: the reply subject, and the keys,
 * subjects and streams named in its body or headers. This prevents access to one bucket from
 * reaching another. Only restricted users need this check.
 */
public final class RequestScope {
  private static final String API = "$JS.API.";
  private static final String KEYS = "$KV.";
  private static final String EXTENSION = ExtensionNames.PREFIX;
  private static final String ACKS = "$JS.ACK.";

  private RequestScope() {}

  /**
   * Checks a request.
   *
   * @param user the sender's permissions
   * @param message the request
   * @return the {@code -ERR} text if the request is forbidden, otherwise null
   */
  public static @Nullable String violation(Permissions user, Message message) {
    String subject = DomainSubject.withoutDomain(message.subject());
    String replyTo = message.replyTo();
    boolean ours =
        subject.startsWith(API) || subject.startsWith(KEYS) || subject.startsWith(EXTENSION);
    if (replyTo != null && (replyTo.startsWith(ACKS) || (ours && !user.maySubscribe(replyTo)))) {
      // Otherwise the user could make the server publish to other clients' subjects.
      return "Permissions Violation for Publish with Reply of \"" + replyTo + "\"";
    }
    return !ours || permits(user, subject, message)
        ? null
        : "Permissions Violation for Publish to \"" + message.subject() + "\"";
  }

  private static boolean permits(Permissions user, String subject, Message message) {
    if (subject.startsWith(KEYS)) {
      return !rollsUpAll(message) || user.mayPublishAll(bucketOf(subject) + ".>");
    }
    if (subject.startsWith(API)
        && !user.publish().deny().isEmpty()
        && DeniedKeys.areReachedBy(user.publish(), subject, body(message))) {
      return false;
    }
    if (subject.startsWith("CONSUMER.", API.length())) {
      return permitsDelivery(user, body(message));
    }
    if (subject.startsWith("STREAM.CREATE.", API.length())
        || subject.startsWith("STREAM.UPDATE.", API.length())) {
      return permitsStream(user, body(message));
    }
    return true;
  }

  /** Returns the {@code $KV.<bucket>} part of a subject. */
  private static String bucketOf(String subject) {
    int end = subject.indexOf('.', KEYS.length());
    return end < 0 ? subject : subject.substring(0, end);
  }

  /** Returns whether the message would remove all other keys of the bucket. */
  private static boolean rollsUpAll(Message message) {
    return !message.headers().isEmpty()
        && Headers.ofBlock(message.headers())
            .first("Nats-Rollup")
            .map("all"::equalsIgnoreCase)
            .orElse(false);
  }

  /** A consumer may deliver only to a subject that the user may subscribe to. */
  private static boolean permitsDelivery(Permissions user, Map<String, Object> body) {
    return !(body.get("config") instanceof Map<?, ?> config)
        || !(config.get("deliver_subject") instanceof String target)
        || target.isEmpty()
        || user.maySubscribe(target);
  }

  private static boolean permitsStream(Permissions user, Map<String, Object> config) {
    for (Object subject : list(config.get("subjects"))) {
      if (subject instanceof String text && !user.mayPublishAll(text)) {
        return false;
      }
    }
    if (config.get("republish") instanceof Map<?, ?> republish
        && republish.get("dest") instanceof String target
        && !user.mayPublishAll(target)) {
      return false;
    }
    var origins = new ArrayList<Object>(list(config.get("sources")));
    origins.add(config.get("mirror"));
    for (Object origin : origins) {
      if (origin instanceof Map<?, ?> named
          && named.get("name") instanceof String stream
          && (!user.mayPublish(API + "STREAM.MSG.GET." + stream)
              || DeniedKeys.denyCopying(user.publish(), stream))) {
        return false;
      }
    }
    return true;
  }

  private static List<?> list(@Nullable Object value) {
    return value instanceof List<?> list ? list : List.of();
  }

  /** Treats malformed JSON as empty, because the service that handles the request rejects it. */
  private static Map<String, Object> body(Message message) {
    if (message.payload().isEmpty()) {
      return Map.of();
    }
    try {
      Map<String, Object> fields = JSON.std.mapFrom(message.payload().toArray());
      return fields == null ? Map.of() : fields;
    } catch (IOException e) {
      return Map.of();
    }
  }
}
