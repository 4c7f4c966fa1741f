/** The interfaces through which workloads use a server. Each benchmarked system implements them. */
@NullMarked
package io.holdfast.cli.bench.target;

import org.jspecify.annotations.NullMarked;
