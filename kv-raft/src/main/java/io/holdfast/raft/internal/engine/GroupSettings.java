package io.holdfast.raft.internal.engine;

import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;
import java.util.List;

/**
 * A node's Raft settings.
 *
 * @param group the group ID, equal on all members and unique in this JVM; letters, digits and
 *     hyphens, starting with a letter
 * @param self this node
 * @param founders the initial voters, ignored once the log has a configuration
 * @param electionTimeout at least 50 ms; heartbeats and RPC timeouts scale with it
 * @param mostEntryBytes the maximum entry size
 */
public record GroupSettings(
    String group,
    Member self,
    List<Member> founders,
    Duration electionTimeout,
    long mostEntryBytes) {
  /** Copies the list and checks the range. */
  public GroupSettings {
    founders = List.copyOf(founders);
    if (electionTimeout.compareTo(Duration.ofMillis(50)) < 0) {
      throw new IllegalArgumentException(
          "election timeout is "
              + DurationText.display(electionTimeout)
              + ", expected at least 50 ms");
    }
    if (mostEntryBytes < 1) {
      throw new IllegalArgumentException(
          "the maximum entry size must be positive, got " + mostEntryBytes + " bytes");
    }
  }
}
