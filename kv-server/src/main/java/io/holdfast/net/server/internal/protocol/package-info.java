/** The syntax of the NATS client protocol: frames and their codecs. */
@NullMarked
package io.holdfast.net.server.internal.protocol;

import org.jspecify.annotations.NullMarked;
