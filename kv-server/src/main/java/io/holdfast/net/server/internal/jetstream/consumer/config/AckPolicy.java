package io.holdfast.net.server.internal.jetstream.consumer.config;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** How a consumer's messages must be acknowledged. */
public enum AckPolicy {
  /** No acknowledgements are expected. */
  NONE,
  /** Each message is acknowledged individually. */
  EXPLICIT,
  /** An acknowledgement also covers all earlier messages. */
  ALL;

  /** Returns the policy with this wire name, or null. */
  static @Nullable AckPolicy named(String name) {
    for (AckPolicy policy : values()) {
      if (policy.wireName().equals(name)) {
        return policy;
      }
    }
    return null;
  }

  String wireName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
