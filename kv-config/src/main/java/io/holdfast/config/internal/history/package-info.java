/** Reads the values of a configuration bucket at earlier revisions. */
@NullMarked
package io.holdfast.config.internal.history;

import org.jspecify.annotations.NullMarked;
