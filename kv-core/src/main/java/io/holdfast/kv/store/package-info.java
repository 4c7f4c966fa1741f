/** The in-memory store. */
@NullMarked
package io.holdfast.kv.store;

import org.jspecify.annotations.NullMarked;
