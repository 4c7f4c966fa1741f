package io.holdfast.config;

import io.holdfast.config.internal.binding.DescribedCodec;
import io.holdfast.config.internal.binding.InvalidFormatException;
import io.holdfast.config.internal.binding.StandardCodecs;
import io.holdfast.kv.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decodes stored bytes into a configuration value. For each value it is called by one thread at a
 * time. It must not modify its input.
 *
 * @param <T> the decoded type
 */
@FunctionalInterface
public interface Codec<T> {
  /**
   * Decodes a value. Anything thrown rejects the value.
   *
   * @param bytes the stored bytes
   * @return the decoded value
   * @throws RuntimeException if the bytes are invalid; its message is shown to the user
   */
  T decode(Bytes bytes);

  /**
   * Describes valid input for error messages.
   *
   * @return a phrase that follows "must be", such as {@code "a whole number"}
   */
  default String form() {
    return "a value that its codec accepts";
  }

  /**
   * Tests whether the values are secret.
   *
   * @return true if logs and messages must not show them
   */
  default boolean isSecret() {
    return false;
  }

  /**
   * Transforms the values that this codec decodes.
   *
   * @param <R> the result type
   * @param next the function to apply to each decoded value
   * @return a codec for the transformed values
   */
  default <R> Codec<R> then(Function<? super T, ? extends R> next) {
    return described(form(), isSecret(), bytes -> next.apply(decode(bytes)));
  }

  /**
   * Adds a validation rule.
   *
   * @param test accepts valid values
   * @param rule a phrase appended to {@link #form}, such as {@code "greater than 0"}
   * @return a codec that rejects values that fail the test
   */
  default Codec<T> checked(Predicate<? super T> test, String rule) {
    String form = form() + " " + rule;
    return described(
        form,
        isSecret(),
        bytes -> {
          T value = decode(bytes);
          if (!test.test(value)) {
            throw new InvalidFormatException(bytes.utf8(), form);
          }
          return value;
        });
  }

  /**
   * Marks the values as secret.
   *
   * @return a codec whose values are masked in logs and messages
   */
  default Codec<T> secret() {
    return described(form(), true, this::decode);
  }

  /**
   * Returns the built-in codec for a type. Primitive types are decoded as their wrappers.
   *
   * @param <T> the decoded type
   * @param type {@code String}, a numeric type, {@code Boolean}, {@link Duration} or an enum
   * @return the codec
   * @throws io.holdfast.kv.InvalidArgumentException if the type is not supported
   */
  static <T> Codec<T> of(Class<T> type) {
    return StandardCodecs.of(type);
  }

  /** {@return a codec that decodes UTF-8 text unchanged} */
  static Codec<String> text() {
    return of(String.class);
  }

  /** {@return a codec for integers that ignores surrounding whitespace} */
  static Codec<Long> integer() {
    return of(Long.class);
  }

  /** {@return a codec for finite numbers, such as {@code 0.75} or {@code 1e-3}} */
  static Codec<Double> decimal() {
    return of(Double.class);
  }

  /** {@return a codec that accepts only {@code true} and {@code false}, ignoring case} */
  static Codec<Boolean> flag() {
    return of(Boolean.class);
  }

  /**
   * {@return a codec for durations such as {@code 500ms}, {@code 30s}, {@code 5m}, {@code 2h} and
   * {@code 7d}, or in ISO 8601 format}
   */
  static Codec<Duration> duration() {
    return of(Duration.class);
  }

  /**
   * Returns a codec that looks up enum constants by name, ignoring case.
   *
   * @param <E> the enum type
   * @param type the enum class
   * @return the codec
   */
  static <E extends Enum<E>> Codec<E> oneOf(Class<E> type) {
    return of(type);
  }

  /**
   * Returns a codec for comma-separated lists. Whitespace around elements is ignored, and empty
   * text is an empty list. Elements cannot contain commas.
   *
   * @param <T> the element type
   * @param element the codec for each element
   * @return the codec
   */
  static <T> Codec<List<T>> listOf(Codec<T> element) {
    return StandardCodecs.listOf(element);
  }

  private static <T> Codec<T> described(
      String form, boolean secret, Function<Bytes, ? extends T> reading) {
    return new DescribedCodec<>(form, secret, reading);
  }
}
