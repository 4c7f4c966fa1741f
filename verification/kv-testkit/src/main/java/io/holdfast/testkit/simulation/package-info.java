/**
 * Deterministic, single-threaded simulation of a server and its clients, with virtual time, process
 * pauses and network faults.
 */
@NullMarked
package io.holdfast.testkit.simulation;

import org.jspecify.annotations.NullMarked;
