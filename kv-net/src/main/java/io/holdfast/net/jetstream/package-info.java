/** The subset of the JetStream API that key/value clients need, served from a local store. */
@Internal
@NullMarked
package io.holdfast.net.jetstream;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
