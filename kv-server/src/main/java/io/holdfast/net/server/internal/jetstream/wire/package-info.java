/** JetStream request dispatch, names, headers and errors. */
@NullMarked
package io.holdfast.net.server.internal.jetstream.wire;

import org.jspecify.annotations.NullMarked;
