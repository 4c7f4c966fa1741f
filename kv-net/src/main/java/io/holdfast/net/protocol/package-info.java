/** The syntax of the NATS client protocol: frames, their codecs, and subjects. */
@NullMarked
package io.holdfast.net.protocol;

import org.jspecify.annotations.NullMarked;
