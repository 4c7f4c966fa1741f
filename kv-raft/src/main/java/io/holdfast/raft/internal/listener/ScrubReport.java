package io.holdfast.raft.internal.listener;

import java.time.Duration;

/**
 * The result of a scrub that found no corruption.
 *
 * @param files the number of files verified
 * @param bytes the number of bytes verified
 * @param took the total duration, including rate limiting
 */
public record ScrubReport(int files, long bytes, Duration took) {}
