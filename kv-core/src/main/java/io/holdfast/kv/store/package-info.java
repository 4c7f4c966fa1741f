/** The in-memory store and the log-based implementation shared by all local stores. */
@NullMarked
package io.holdfast.kv.store;

import org.jspecify.annotations.NullMarked;
