/** The HTTP server of a node and of the agent. */
@NullMarked
package io.holdfast.net.server.internal.http;

import org.jspecify.annotations.NullMarked;
