/** Helpers that several modules share, built on the key/value API. */
@NullMarked
package io.holdfast.kv.internal;

import org.jspecify.annotations.NullMarked;
