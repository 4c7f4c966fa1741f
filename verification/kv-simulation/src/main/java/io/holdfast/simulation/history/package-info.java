/** Records client histories and checks them against the store's guarantees. */
@NullMarked
package io.holdfast.simulation.history;

import org.jspecify.annotations.NullMarked;
