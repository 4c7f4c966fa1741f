package io.holdfast.kv.internal.engine.command;

/**
 * Identifies a forwarded batch, so that the originating node recognizes it when it is applied.
 *
 * @param run a random ID chosen at node startup, which distinguishes restarts
 * @param number the batch's sequence number within that run, starting at 1
 */
public record Origin(long run, long number) {}
