package io.holdfast.net.server.internal.jetstream.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestBodyTest {
  /** The official Rust client sends {@code null} for a request without parameters. */
  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "null"})
  @Tag("W41")
  void shouldTreatAnEmptyBodyAsAnEmptyObject(String body) {
    assertTrue(RequestBody.parse(Bytes.utf8(body)).isEmpty());
  }

  @Test
  void shouldRejectABodyThatIsNotAnObject() {
    var refused = assertThrows(ApiError.class, () -> RequestBody.parse(Bytes.utf8("[1]")));
    assertEquals(10025, refused.errCode());
  }

  @Test
  void shouldNameTheLimitOfADeepBody() {
    Bytes deep = Bytes.utf8("{\"a\":".repeat(65) + "1" + "}".repeat(65));
    String error = assertThrows(ApiError.class, () -> RequestBody.parse(deep)).getMessage();
    assertTrue(error.contains("64 levels of nesting"), error);
  }
}
