/** Keeps in-memory data in sync with a bucket through listings and watches. */
@NullMarked
package io.holdfast.config.internal.sync;

import org.jspecify.annotations.NullMarked;
