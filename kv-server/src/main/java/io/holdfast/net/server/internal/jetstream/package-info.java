/** The subset of the JetStream API that key/value clients need, served from a local store. */
@NullMarked
package io.holdfast.net.server.internal.jetstream;

import org.jspecify.annotations.NullMarked;
