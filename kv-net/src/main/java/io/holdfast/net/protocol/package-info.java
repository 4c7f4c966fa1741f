/** The syntax of the NATS client protocol: frames, their codecs, and subjects. */
@Internal
@NullMarked
package io.holdfast.net.protocol;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
