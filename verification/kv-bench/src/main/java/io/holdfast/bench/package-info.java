/**
 * Runs a benchmark plan against several servers in interleaved rounds. This module implements
 * {@code holdfast bench} and has no stable API.
 */
@NullMarked
package io.holdfast.bench;

import org.jspecify.annotations.NullMarked;
