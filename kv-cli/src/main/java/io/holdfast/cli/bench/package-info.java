/**
 * The {@code holdfast bench} command, which runs a plan against several servers in interleaved
 * rounds.
 */
@NullMarked
package io.holdfast.cli.bench;

import org.jspecify.annotations.NullMarked;
