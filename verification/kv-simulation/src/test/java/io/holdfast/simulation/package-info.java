/** Tests of the simulated world. */
@NullMarked
package io.holdfast.simulation;

import org.jspecify.annotations.NullMarked;
