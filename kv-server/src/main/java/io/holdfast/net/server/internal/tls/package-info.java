/** The server's side of TLS, on Netty. */
@NullMarked
package io.holdfast.net.server.internal.tls;

import org.jspecify.annotations.NullMarked;
