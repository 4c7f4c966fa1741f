package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.net.access.Permissions;

/**
 * A message received by a {@link RequestService}.
 *
 * @param subject the subject it was published to
 * @param headers its headers, or {@link Headers#NONE}
 * @param payload its body, possibly empty
 * @param permissions the sender's permissions, for authorizing keys named in the body
 * @param user the sender's authenticated user name, or empty
 * @param client the sender's user name and address, for the audit log
 */
public record Request(
    String subject,
    Headers headers,
    Bytes payload,
    Permissions permissions,
    String user,
    String client) {}
