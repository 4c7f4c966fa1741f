package io.holdfast.kv;

import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class WaitingTest {
  @Test
  void shouldUnwrapNestedExceptionsToTheirCause() {
    var failure = new UnavailableException("no leader", new IllegalStateException());
    var empty = new CompletionException("nothing beneath", null);

    assertSame(failure, Waiting.causeOf(failure));
    assertSame(failure, Waiting.causeOf(new CompletionException(new CompletionException(failure))));
    assertSame(empty, Waiting.causeOf(new CompletionException(empty)));
  }
}
