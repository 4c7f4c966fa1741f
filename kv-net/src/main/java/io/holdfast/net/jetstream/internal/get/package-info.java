/** Direct gets and the single-message API. */
@NullMarked
package io.holdfast.net.jetstream.internal.get;

import org.jspecify.annotations.NullMarked;
