/**
 * Benchmarks NATS and Holdfast servers through the unmodified jnats client. No other benchmark
 * package uses jnats.
 */
@NullMarked
package io.holdfast.cli.bench.jnats;

import org.jspecify.annotations.NullMarked;
