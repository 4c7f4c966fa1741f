/**
 * Code shared by {@code holdfast lock} and {@code holdfast elect}: supervising a child command and
 * inspecting holders.
 */
@NullMarked
package io.holdfast.cli.held;

import org.jspecify.annotations.NullMarked;
