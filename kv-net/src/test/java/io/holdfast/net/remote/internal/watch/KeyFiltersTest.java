package io.holdfast.net.remote.internal.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class KeyFiltersTest {
  @Test
  void shouldKeepDisjointFiltersUnchanged() {
    assertEquals(
        List.of("a", "b.*", "c.>"), KeyFilters.of(List.of("a", "b.*", "c.>")).serverFilters());
  }

  @Test
  void shouldDropAFilterThatAnotherCovers() {
    assertEquals(
        List.of("a.>"), KeyFilters.of(List.of("a.b", "a.>", "a.*", "a.>")).serverFilters());
    assertEquals(List.of("a.*.c"), KeyFilters.of(List.of("a.b.c", "a.*.c")).serverFilters());
  }

  @Test
  void shouldRequestAllKeysWhenFiltersPartlyOverlap() {
    var filters = KeyFilters.of(List.of("a.*", "*.b"));

    assertEquals(List.of(">"), filters.serverFilters());
    assertTrue(filters.match("a.x"));
    assertTrue(filters.match("x.b"));
    assertFalse(filters.match("x.y"));
  }
}
