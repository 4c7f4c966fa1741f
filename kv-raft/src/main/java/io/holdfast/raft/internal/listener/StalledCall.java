package io.holdfast.raft.internal.listener;

import java.nio.file.Path;
import java.time.Duration;

/**
 * A disk operation that has exceeded {@code DiskLimits.slow}.
 *
 * @param what the operation, such as {@code sync}
 * @param file the file or directory
 * @param elapsed its duration so far
 */
public record StalledCall(String what, Path file, Duration elapsed) {}
