/** Temporary directories, child processes and ports for local servers. */
@NullMarked
package io.holdfast.bench.process;

import org.jspecify.annotations.NullMarked;
