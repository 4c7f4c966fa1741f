/** Thread factories and executors. Uses only logging, so that the schedulers can use it. */
@NullMarked
package io.holdfast.kv.internal.thread;

import org.jspecify.annotations.NullMarked;
