/** Measures the host's disk speed and the resource use of processes. */
@NullMarked
package io.holdfast.cli.bench.machine;

import org.jspecify.annotations.NullMarked;
