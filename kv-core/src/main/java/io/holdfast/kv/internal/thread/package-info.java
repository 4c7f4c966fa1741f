/** Thread factories and executors. Uses only the log, so that the schedulers can use it. */
@NullMarked
package io.holdfast.kv.internal.thread;

import org.jspecify.annotations.NullMarked;
