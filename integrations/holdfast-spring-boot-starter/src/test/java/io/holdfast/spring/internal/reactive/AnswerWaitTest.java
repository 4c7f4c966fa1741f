package io.holdfast.spring.internal.reactive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class AnswerWaitTest {
  @Test
  void shouldShortenTheWaitForAnAnswerUntilOneIsInTime() {
    var wait = new AnswerWait();
    assertEquals(Duration.ofSeconds(1), wait.next());
    assertNull(wait.limit(Mono.never()).block());
    assertEquals(Duration.ofMillis(100), wait.next());
    assertEquals("here", wait.limit(Mono.just("here")).block());
    assertEquals(Duration.ofSeconds(1), wait.next());
  }
}
