package io.holdfast.net.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.net.access.Permissions;

/**
 * A message that reached a {@link RequestService}. Immutable.
 *
 * @param subject it was published to
 * @param headers it carries; {@link Headers#NONE} when it has none
 * @param payload its body; may be empty
 * @param permissions of the sender, for a service whose requests name keys in their body
 */
public record Request(String subject, Headers headers, Bytes payload, Permissions permissions) {
  /** Creates a request from an unrestricted user. */
  public Request(String subject, Headers headers, Bytes payload) {
    this(subject, headers, payload, Permissions.ALL);
  }
}
