package io.holdfast.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeadersTest {
  @Test
  void shouldFindValuesByTheirWholeName() {
    var headers = Headers.of("Ab", "1", "B", "A: 2", "A", " 3 ", "a", "4", "A", "");

    assertEquals(List.of("3", ""), headers.all("A"));
    assertEquals(Optional.of("3"), headers.first("A"));
    assertEquals(Optional.of("A: 2"), headers.first("B"));
    assertEquals(Optional.empty(), headers.first("B: A"));
    assertEquals(Optional.empty(), Headers.NONE.first("A"));
  }

  @Test
  void shouldSkipTheVersionLineAndLinesWithoutAColon() {
    var headers = Headers.ofBlock(Bytes.utf8("NATS/1.0: 1\r\nA\r\n\r\nB:2\r\n\r\n"));

    assertEquals(Optional.empty(), headers.first("NATS/1.0"));
    assertEquals(Optional.empty(), headers.first("A"));
    assertEquals(Optional.empty(), headers.first("A\r\n\r\nB"));
    assertEquals(List.of("2"), headers.all("B"));
  }
}
