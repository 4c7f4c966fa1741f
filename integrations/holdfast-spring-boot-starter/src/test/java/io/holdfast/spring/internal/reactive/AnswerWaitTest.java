package io.holdfast.spring.internal.reactive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class AnswerWaitTest {
  @Test
  void shouldShortenTheWaitUntilAnswersStayInTime() {
    var nanos = new AtomicLong();
    var wait = new AnswerWait(nanos::get);
    assertEquals(Duration.ofSeconds(1), wait.next());
    assertNull(wait.limit(Mono.never()).block());
    assertEquals(Duration.ofMillis(100), wait.next());

    wait.ended(true);
    assertEquals(Duration.ofMillis(100), wait.next(), "after the end of a page");

    nanos.addAndGet(Duration.ofSeconds(10).toNanos());
    wait.ended(true);
    assertEquals(Duration.ofSeconds(1), wait.next());
  }
}
