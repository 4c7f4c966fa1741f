package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.remote.internal.connection.AttemptFailedException.Kind;
import org.junit.jupiter.api.Test;

/** Tests which exception reports a failed first connection. */
class FirstFailuresTest {
  private final FirstFailures failures = new FirstFailures("the servers");

  @Test
  void aClosedPortAtAnotherAddressOfTheHostDoesNotHideARejectedCertificate() {
    fail("tls://localhost:4222", "127.0.0.1:4222", Kind.REJECTED_CLIENT);
    fail("tls://localhost:4222", "::1:4222", Kind.UNAVAILABLE);

    assertInstanceOf(UnauthorisedException.class, failures.toException());
  }

  @Test
  void anotherServerThatIsDownMayStillAcceptTheCertificate() {
    fail("tls://localhost:4222", "127.0.0.1:4222", Kind.REJECTED_CLIENT);
    fail("tls://localhost:4223", "127.0.0.1:4223", Kind.UNAVAILABLE);

    assertInstanceOf(UnavailableException.class, failures.toException());
  }

  private void fail(String url, String address, Kind kind) {
    failures.add(url, address, new AttemptFailedException(kind, kind.name()));
  }
}
