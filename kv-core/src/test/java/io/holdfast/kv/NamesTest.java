package io.holdfast.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "a",
        "a.b",
        "limits.parallel",
        "a*",
        "*a",
        "a>b",
        "a.b>",
        "x.a*b.y",
        "=",
        "?",
        "~",
        "/:;<",
        "schlüssel",
        "\uD83D\uDE00",
        "!#$%&'()+,-"
      })
  void shouldAcceptValidKeys(String key) {
    assertEquals(key, Names.checkKey(key));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ".",
        ".a",
        "a.",
        "a..b",
        "a b",
        "a\tb",
        "a\u007fb",
        "\n",
        "*",
        ">",
        "a.*",
        "*.a",
        "a.*.b",
        "a.>",
        ">.a",
        "\uD83D",
        "a\uDE00b"
      })
  void shouldRejectInvalidKeys(String key) {
    assertThrows(InvalidArgumentException.class, () -> Names.checkKey(key));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "*", ">", "a.*", "*.a", "a.*.b", "a.>", "*.*", "a>b.*", "a*.>"})
  void shouldAcceptValidFilters(String filter) {
    assertEquals(filter, Names.checkFilter(filter));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ">.a", "a.>.b", "a..*", "*.", "a b.*"})
  void shouldRejectInvalidFilters(String filter) {
    assertThrows(InvalidArgumentException.class, () -> Names.checkFilter(filter));
  }

  @Test
  void shouldExplainAMisplacedWildcard() {
    var refused = assertThrows(InvalidArgumentException.class, () -> Names.checkFilter("a.>.b"));

    assertTrue(refused.toString().contains("only the last token may be '>'"), refused::toString);
  }

  @Test
  void shouldRejectKeysThatAreTooLongOrHaveTooManyParts() {
    String longest = "k".repeat(Names.MAX_KEY_BYTES);
    String deepest = "t" + ".t".repeat(Names.MAX_KEY_TOKENS - 1);

    assertEquals(longest, Names.checkKey(longest));
    assertEquals(deepest, Names.checkKey(deepest));
    assertThrows(InvalidArgumentException.class, () -> Names.checkKey(longest + "k"));
    assertThrows(InvalidArgumentException.class, () -> Names.checkKey(deepest + ".t"));
    assertThrows(
        InvalidArgumentException.class,
        () -> Names.checkKey("ü".repeat(Names.MAX_KEY_BYTES / 2 + 1)));
  }

  @Test
  void shouldQuoteOnlyTheStartOfAHugeName() {
    String huge = " .".repeat(100_000);

    String key =
        assertThrows(InvalidArgumentException.class, () -> Names.checkKey(huge)).getMessage();
    String bucket =
        assertThrows(InvalidArgumentException.class, () -> Names.checkBucket(huge)).getMessage();

    assertTrue(key.length() < 200 && key.contains("longer than 512 bytes"), key);
    assertTrue(bucket.length() < 200 && bucket.contains("1 to 250"), bucket);
  }
}
