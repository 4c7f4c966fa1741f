/** The jnats transport: connecting, credentials, health checks and failover. */
@NullMarked
package io.holdfast.net.remote.internal.connection;

import org.jspecify.annotations.NullMarked;
