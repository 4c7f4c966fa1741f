package io.holdfast.net.server.internal.connection;

import java.net.InetAddress;

/**
 * A connected client and the authentication settings announced to it.
 *
 * @param from the client's address
 * @param nonce the challenge for nkey authentication, or empty
 */
record Client(Connection connection, InetAddress from, boolean loginRequired, String nonce) {}
