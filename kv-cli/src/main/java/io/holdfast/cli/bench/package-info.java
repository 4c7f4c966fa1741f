/**
 * The {@code holdfast bench} command, which turns its options into a plan for the kv-bench module.
 */
@NullMarked
package io.holdfast.cli.bench;

import org.jspecify.annotations.NullMarked;
