/** The NATS protocol server. Start with {@link io.holdfast.net.server.NatsServer}. */
@NullMarked
package io.holdfast.net.server;

import org.jspecify.annotations.NullMarked;
