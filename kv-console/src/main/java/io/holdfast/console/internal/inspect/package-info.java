/** Derives locks and problems from stored entries, for both the console and the command line. */
@NullMarked
package io.holdfast.console.internal.inspect;

import org.jspecify.annotations.NullMarked;
