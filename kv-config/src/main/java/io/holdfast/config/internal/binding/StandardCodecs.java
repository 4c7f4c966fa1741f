package io.holdfast.config.internal.binding;

import io.holdfast.config.Codec;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** The built-in codecs. */
public final class StandardCodecs {
  /** The time to parse a number grows with the square of its length. */
  private static final int MAX_LENGTH = 10_000;

  private static final Map<Class<?>, Codec<?>> BY_TYPE =
      Map.ofEntries(
          Map.entry(String.class, new DescribedCodec<>("text", false, Bytes::utf8)),
          codec(Boolean.class, "true or false", StandardCodecs::flag),
          codec(Byte.class, "a whole number from -128 to 127", Byte::valueOf),
          codec(Short.class, "a whole number from -32768 to 32767", Short::valueOf),
          codec(
              Integer.class,
              "a whole number from " + Integer.MIN_VALUE + " to " + Integer.MAX_VALUE,
              Integer::valueOf),
          codec(Long.class, "a whole number", Long::valueOf),
          codec(BigInteger.class, "a whole number", BigInteger::new),
          codec(Float.class, "a number", text -> (float) finite(Float.parseFloat(number(text)))),
          codec(Double.class, "a number", text -> finite(Double.parseDouble(number(text)))),
          codec(BigDecimal.class, "a number", BigDecimal::new),
          codec(
              Duration.class,
              "a duration such as 500ms, 30s, 5m, 2h or PT1.5S",
              text -> DurationText.parse(text).orElseGet(() -> Duration.parse(text))));

  private static final Map<Class<?>, Class<?>> WRAPPERS =
      Map.of(
          boolean.class, Boolean.class,
          byte.class, Byte.class,
          short.class, Short.class,
          int.class, Integer.class,
          long.class, Long.class,
          float.class, Float.class,
          double.class, Double.class);

  private StandardCodecs() {}

  @SuppressWarnings("unchecked")
  public // Each type maps to a codec for that type.
  static <T> Codec<T> of(Class<T> type) {
    Codec<?> known = BY_TYPE.get(WRAPPERS.getOrDefault(type, type));
    if (known == null && type.isEnum()) {
      known = constantOf(type);
    }
    if (known == null) {
      throw new InvalidArgumentException(
          "no codec for "
              + type.getName()
              + ": use a string, number, boolean, Duration or enum, or supply a Codec");
    }
    return (Codec<T>) known;
  }

  /** Returns the codec for values of the same type as {@code value}. */
  @SuppressWarnings("unchecked") // The codec for a value's class decodes values of that type.
  public static <T> Codec<T> ofValue(T value) {
    if (value instanceof List<?> list && !list.isEmpty()) {
      return (Codec<T>) listOf(ofValue(list.get(0)));
    }
    // An enum constant with a body has its own subclass.
    Class<?> type =
        value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    return (Codec<T>) of(type);
  }

  public static <T> Codec<List<T>> listOf(Codec<T> element) {
    return new DescribedCodec<>(
        "a comma-separated list, each element " + element.form(),
        element.isSecret(),
        bytes -> {
          String text = bytes.utf8().strip();
          return text.isEmpty()
              ? List.of()
              : Arrays.stream(text.split(",", -1))
                  .map(each -> element.decode(Bytes.utf8(each.strip())))
                  .toList();
        });
  }

  private static <T> Map.Entry<Class<?>, Codec<?>> codec(
      Class<T> type, String form, Function<String, T> reading) {
    return Map.entry(type, stripped(form, reading));
  }

  private static <T> Codec<T> stripped(String form, Function<String, T> reading) {
    return new DescribedCodec<>(
        form,
        false,
        bytes -> {
          String text = bytes.utf8();
          String stripped = text.strip();
          if (stripped.length() > MAX_LENGTH) {
            throw new InvalidArgumentException(
                "the value has %s characters, but the limit is %s"
                    .formatted(stripped.length(), MAX_LENGTH));
          }
          try {
            return reading.apply(stripped);
          } catch (RuntimeException notOfThisForm) {
            throw new InvalidFormatException(text, form);
          }
        });
  }

  private static <T> Codec<T> constantOf(Class<T> type) {
    List<T> constants = List.of(type.getEnumConstants());
    String names = String.join(", ", constants.stream().map(StandardCodecs::name).toList());
    return stripped(
        "one of " + names,
        text ->
            constants.stream()
                .filter(each -> name(each).equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow());
  }

  private static String name(Object constant) {
    return ((Enum<?>) constant).name();
  }

  private static boolean flag(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new IllegalArgumentException();
    };
  }

  /**
   * Rejects {@code 1f}, {@code 0x1p3} and {@code NaN}, which {@link Double#parseDouble} accepts.
   */
  private static String number(String text) {
    return new BigDecimal(text).toString();
  }

  private static double finite(double number) {
    if (Double.isInfinite(number)) {
      throw new IllegalArgumentException();
    }
    return number;
  }
}
