/** Schedulers in virtual time, with process pauses. */
@NullMarked
package io.holdfast.testkit.simulation;

import org.jspecify.annotations.NullMarked;
