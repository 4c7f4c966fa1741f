/** Measures the host's disk speed and the resource use of processes. */
@NullMarked
package io.holdfast.bench.machine;

import org.jspecify.annotations.NullMarked;
