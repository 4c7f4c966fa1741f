package io.holdfast.compatibility;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A client of either build. It crosses class loaders, so it names no Holdfast type. */
public interface Client extends AutoCloseable {
  /** Bounds every wait. Only a hang should reach it, even on a slow machine. */
  Duration TIMEOUT = Duration.ofMinutes(2);

  /** The size of the shared semaphore. */
  int PERMITS = 2;

  /** The locks that all clients share. */
  enum Access {
    MUTEX,
    PERMIT,
    READ,
    WRITE
  }

  /** A hold. Tokens sort as text; {@code release} throws if the hold was lost. */
  record Grant(String token, AutoCloseable release) {}

  /** Returns empty if the lock stays busy or the cluster is unavailable. */
  Optional<Grant> tryAcquire(Access access, Duration timeout) throws Exception;

  /** Writes every kind of stored data under {@code name}; local files go to {@code directory}. */
  void write(String name, Path directory) throws Exception;

  /** Reads back what {@link #write} stored, one line per fact. */
  List<String> describe(String name, Path directory) throws Exception;

  /** Writes a lease and a group member. Needs the third release. */
  void writeLeases(String name) throws Exception;

  /** Reads back what {@link #writeLeases} stored. */
  List<String> describeLeases(String name) throws Exception;

  /** Writes partitions, a hold of several permits and an election. Needs the fourth release. */
  void writePartitions(String name) throws Exception;

  /** Reads back what {@link #writePartitions} stored. */
  List<String> describePartitions(String name) throws Exception;

  /** Like {@link #describe}, but only the facts that a restore keeps. */
  List<String> describeBackedUp(String name, Path directory) throws Exception;

  /** Disconnects without releasing anything, as a crashed process does. */
  void abandon();

  @Override
  void close();
}
