/**
 * The deterministic state machine, {@link io.holdfast.kv.internal.engine.state.StateMachine}.
 * Classes are confined to the apply thread unless stated otherwise. They depend only on the log and
 * must not use clocks, randomness or unordered iteration.
 */
@NullMarked
package io.holdfast.kv.internal.engine.state;

import org.jspecify.annotations.NullMarked;
