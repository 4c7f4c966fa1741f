package io.holdfast.schedule;

import java.time.Instant;

/**
 * An attempt at a tick that has yet to start. Immutable.
 *
 * @param scheduled the time of the tick
 * @param attempt the number that the run will have as its {@link Run#attempt}
 * @param due the earliest time at which it starts
 * @param requested whether {@link Jobs#retry} asked for it, so that it also starts during a pause
 */
public record PendingAttempt(Instant scheduled, int attempt, Instant due, boolean requested) {}
