/** Deterministic, single-threaded simulation of a server and its clients, with network faults. */
@NullMarked
package io.holdfast.simulation;

import org.jspecify.annotations.NullMarked;
