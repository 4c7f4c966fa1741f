/**
 * TLS for client connections: {@link io.holdfast.net.tls.TlsOptions} configures a server and {@link
 * io.holdfast.net.tls.ClientTls} a client.
 */
@NullMarked
package io.holdfast.net.tls;

import org.jspecify.annotations.NullMarked;
