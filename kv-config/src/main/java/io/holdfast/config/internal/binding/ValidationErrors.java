package io.holdfast.config.internal.binding;

import io.holdfast.config.Codec;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.logging.Printable;
import io.holdfast.kv.internal.text.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Collects the errors found while decoding a value. Each names the key, its value (unless secret)
 * and the expected format. Not thread-safe.
 */
public final class ValidationErrors {
  private static final int MAX_VALUE_LENGTH = 80;

  private final List<String> messages = new ArrayList<>();
  private final List<String> secrets = new ArrayList<>();

  /** Registers a secret to mask in exception messages from user code. */
  void hide(Object secret) {
    if (secret instanceof Iterable<?> several) {
      several.forEach(this::hide);
    } else if (secret instanceof Optional<?> maybe) {
      maybe.ifPresent(this::hide);
    }
    String text = secret.toString();
    if (!text.isBlank()) {
      secrets.add(text);
    }
  }

  void ambiguous(List<String> keys) {
    messages.add(
        "'" + String.join("' and '", keys) + "' are one setting with different values: delete one");
  }

  void numbered(String key, Codec<?> codec) {
    messages.add("'" + key + "' is stored as numbered keys and must be " + codec.form());
  }

  void missing(String key, Codec<?> codec) {
    messages.add("'" + key + "' is missing and must be " + codec.form());
  }

  void invalidValue(String key, Bytes value, Codec<?> codec, Throwable why) {
    boolean secret = codec.isSecret() || SecretKeys.containsSecret(value.utf8());
    String shown = secret ? SecretKeys.HIDDEN : "'" + shortened(value.utf8()) + "'";
    // Only a user's codec has anything to add to the expected format.
    boolean more = !secret && !(why instanceof InvalidFormatException);
    messages.add(
        "'" + key + "' is " + shown + " and must be " + codec.form() + (more ? because(why) : ""));
  }

  /** Records that a record's constructor rejected the values. */
  void invalidRecord(Class<?> type, String name, Throwable why) {
    String reason = SecretKeys.mask(because(why), secrets);
    messages.add("'" + name + "' is not a valid " + type.getSimpleName() + reason);
  }

  private static String because(Throwable why) {
    String message = Printable.message(why);
    return ": " + (message == null ? why.getClass().getName() : message);
  }

  private static String shortened(String value) {
    return Excerpt.of(value, MAX_VALUE_LENGTH).replaceAll("\\p{Cntrl}", " ");
  }

  int count() {
    return messages.size();
  }

  @Override
  public String toString() {
    var all = new StringJoiner("; ");
    messages.forEach(all::add);
    return all.toString();
  }
}
