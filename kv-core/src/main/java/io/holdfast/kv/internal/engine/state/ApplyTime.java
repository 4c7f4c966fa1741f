package io.holdfast.kv.internal.engine.state;

/**
 * The time at which a command is applied. Neither part ever decreases.
 *
 * @param wallNanos the wall-clock time in epoch nanoseconds
 * @param leaseNanos the lease time in nanoseconds
 * @param delays the delays after a restore
 */
record ApplyTime(long wallNanos, long leaseNanos, LockDelays delays) {}
