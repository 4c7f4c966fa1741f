package io.holdfast.net.server.internal.access;

import java.net.InetAddress;
import java.util.List;

/**
 * The credentials that a client presented. Missing values are empty. {@code toString} omits
 * secrets.
 *
 * @param user the user name
 * @param password the user's password
 * @param token a token, used instead of a name and password
 * @param nkey the client's public nkey
 * @param signature the base64 signature of {@code nonce} by that key
 * @param other whether the client presented an unsupported credential, such as a JWT or an account
 * @param nonce the nonce sent to this connection in {@code INFO}
 * @param from the client's address
 * @param certificateNames the names in the verified client certificate, most specific first
 */
public record Login(
    String user,
    String password,
    String token,
    String nkey,
    String signature,
    boolean other,
    String nonce,
    InetAddress from,
    List<String> certificateNames) {
  /** Creates a login with a copy of the certificate names. */
  public Login {
    certificateNames = List.copyOf(certificateNames);
  }

  @Override
  public String toString() {
    return "Login[" + user + " from " + from.getHostAddress() + "]";
  }
}
