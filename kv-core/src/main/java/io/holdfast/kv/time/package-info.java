/** Injectable clocks and schedulers. */
@NullMarked
package io.holdfast.kv.time;

import org.jspecify.annotations.NullMarked;
