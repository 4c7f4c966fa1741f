/**
 * The tests that every store must pass, {@link
 * io.holdfast.simulation.contract.KeyValueStoreContract}.
 */
@NullMarked
package io.holdfast.simulation.contract;

import org.jspecify.annotations.NullMarked;
