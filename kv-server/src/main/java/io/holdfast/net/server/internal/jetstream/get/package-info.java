/** Direct gets and the single-message API. */
@NullMarked
package io.holdfast.net.server.internal.jetstream.get;

import org.jspecify.annotations.NullMarked;
