/** The limits of a server, which {@code HoldfastNode.Builder.limits} sets. */
@NullMarked
package io.holdfast.net.server;

import org.jspecify.annotations.NullMarked;
