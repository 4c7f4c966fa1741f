/** Key filters, as listings and watches take them. */
@NullMarked
package io.holdfast.kv.watch;

import org.jspecify.annotations.NullMarked;
