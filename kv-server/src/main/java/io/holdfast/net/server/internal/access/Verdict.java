package io.holdfast.net.server.internal.access;

import java.time.Duration;

/** The result of authenticating a {@link Login}. */
public sealed interface Verdict {
  /**
   * Authentication succeeded.
   *
   * @param identity the authenticated client
   */
  record Admitted(Identity identity) implements Verdict {}

  /**
   * Authentication failed. The client cannot distinguish an unknown user from a wrong password.
   *
   * @param toldAfter how long to delay the response; grows with repeated failures of the address or
   *     user name
   */
  record Refused(Duration toldAfter) implements Verdict {}
}
