/** JetStream request dispatch, names, headers and errors. */
@NullMarked
package io.holdfast.net.jetstream.internal.wire;

import org.jspecify.annotations.NullMarked;
