/** Assembles the NATS protocol server, {@link io.holdfast.net.server.internal.NatsServer}. */
@NullMarked
package io.holdfast.net.server.internal;

import org.jspecify.annotations.NullMarked;
