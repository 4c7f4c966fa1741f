package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CodecTest {
  private static <T> T read(Codec<T> codec, String text) {
    return codec.decode(Bytes.utf8(text));
  }

  @Test
  void shouldParseTextNumbersBooleansEnumsAndLists() {
    assertEquals(" as it stands\n", read(Codec.text(), " as it stands\n"));
    assertEquals(-7L, read(Codec.integer(), " -7\n"));
    assertEquals(7, read(Codec.of(int.class), "7"));
    assertEquals(2.5, read(Codec.decimal(), "2.5"));
    assertEquals(new BigDecimal("0.10"), read(Codec.of(BigDecimal.class), "0.10"));
    assertTrue(read(Codec.flag(), "TRUE"));
    assertFalse(read(Codec.flag(), "false"));
    assertEquals(TimeUnit.SECONDS, read(Codec.oneOf(TimeUnit.class), "seconds"));
    assertEquals(List.of(1L, 2L, 3L), read(Codec.listOf(Codec.integer()), "1, 2 ,3"));
    assertEquals(List.of(), read(Codec.listOf(Codec.text()), " "));
  }

  @ParameterizedTest
  @CsvSource({
    "500ms, PT0.5S",
    "30s, PT30S",
    "5m, PT5M",
    "2h, PT2H",
    "7d, PT168H",
    "10us, PT0.00001S",
    "PT1.5S, PT1.5S",
  })
  void shouldParseHumanReadableDurations(String text, Duration duration) {
    assertEquals(duration, read(Codec.duration(), text));
  }

  @ParameterizedTest
  @CsvSource({
    "java.lang.Boolean, yes",
    "java.lang.Long, 1.5",
    "java.lang.Byte, 128",
    "java.lang.Integer, 2147483648",
    "java.lang.Double, NaN",
    "java.lang.Double, 1f",
    "java.lang.Double, 1e999",
    "java.time.Duration, 5",
    "java.time.Duration, 5 minutes",
    "java.time.Duration, 999999999999999999us",
    "java.util.concurrent.TimeUnit, FORTNIGHTS",
  })
  void shouldRejectAmbiguousValues(Class<?> type, String text) {
    var codec = Codec.of(type);
    var refusal = assertThrows(InvalidArgumentException.class, () -> read(codec, text));

    assertEquals("'" + text + "' must be " + codec.form(), refusal.getMessage());
  }

  @Test
  void shouldRejectAnUnknownType() {
    assertThrows(InvalidArgumentException.class, () -> Codec.of(Thread.class));
  }

  @Test
  void shouldDescribeTheExpectedFormatInDerivedCodecs() {
    var codec = Codec.integer().checked(n -> n > 0, "greater than 0").then(Long::intValue).secret();

    assertEquals("a whole number greater than 0", codec.form());
    assertTrue(codec.isSecret());
    assertTrue(codec.then(n -> n + 1).isSecret());
    assertEquals(8, read(codec, "8"));
  }

  @Test
  void shouldLimitTheLengthOfANumberButNotOfText() {
    String longest = "9".repeat(10_000);

    assertEquals(new BigDecimal(longest), read(Codec.of(BigDecimal.class), longest + "\n"));
    assertEquals(longest + "9", read(Codec.text(), longest + "9"));
    for (Class<?> type : List.<Class<?>>of(BigDecimal.class, double.class, Duration.class)) {
      assertEquals(
          "the value has 10001 characters, but the limit is 10000",
          assertThrows(InvalidArgumentException.class, () -> read(Codec.of(type), longest + "9"))
              .getMessage());
    }
    var wrong = assertThrows(InvalidArgumentException.class, () -> read(Codec.integer(), longest));
    assertTrue(wrong.getMessage().length() < 200);
  }
}
