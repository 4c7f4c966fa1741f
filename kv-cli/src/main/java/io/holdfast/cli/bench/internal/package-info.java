/** The queue workloads of the benchmark. Not public API. */
@NullMarked
package io.holdfast.cli.bench.internal;

import org.jspecify.annotations.NullMarked;
