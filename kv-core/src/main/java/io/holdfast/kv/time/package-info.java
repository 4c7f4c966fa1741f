/** Injectable clocks and schedulers, and the executors built on them. */
@NullMarked
package io.holdfast.kv.time;

import org.jspecify.annotations.NullMarked;
