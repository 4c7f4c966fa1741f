package io.holdfast.raft.internal.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.storage.HistoryFile;
import io.holdfast.raft.internal.storage.StorageScope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("G7")
class HistoryGuardTest {
  @TempDir Path folder = Path.of("");
  private final List<HoldfastException> stops = new ArrayList<>();

  private HistoryGuard open(String name) throws IOException {
    return new HistoryGuard(
        new HistoryFile(Files.createDirectories(folder.resolve(name)), StorageScope.standalone()),
        Long.MAX_VALUE,
        stops::add);
  }

  /** Returns a node that has applied entry 2 in term 1. */
  private HistoryGuard started(String name) throws IOException {
    HistoryGuard guard = open(name);
    guard.applying(0, 2, 1, 100);
    return guard;
  }

  @Test
  void shouldAcceptNodesThatLagOrInstalledASnapshot() throws IOException {
    HistoryGuard leader = started("leader");
    leader.applying(2, 4, 2, 200);
    leader.applying(4, 5, 2, 201);
    HistoryGuard installed = started("installed");
    installed.applying(4, 5, 2, 201);

    for (HistoryGuard follower : List.of(open("empty"), started("lagging"), installed)) {
      assertTrue(follower.acceptsLeader(2, leader.published()));
      assertTrue(leader.acceptsCandidate(follower.published()));
    }
    assertEquals(List.of(), stops);
  }

  @Test
  void shouldStopARestartedNodeWithAConflictingHistoryInAnyRaftTerm() throws IOException {
    started("old").applying(2, 4, 3, 200);
    for (long term = 2; term <= 4; term++) {
      HistoryGuard leader = started("leader" + term);
      leader.applying(2, 4, term, 300);
      HistoryGuard old = open("old");

      assertFalse(leader.acceptsCandidate(old.published()));
      assertFalse(old.acceptsLeader(term, leader.published()));
      assertEquals(term - 1, stops.size());
    }
  }

  @Test
  void shouldAcceptALeaderAfterARestartOnlyOnceItsHistoryMatches() throws IOException {
    started("old").applying(2, 4, 2, 200);
    HistoryGuard old = open("old");
    HistoryGuard leader = started("leader");

    assertFalse(old.acceptsLeader(2, leader.published()));
    leader.applying(2, 4, 2, 200);
    assertTrue(old.acceptsLeader(2, leader.published()));
    assertEquals(List.of(), stops);
  }

  @Test
  void shouldRejectAConflictingEntryEvenIfItsTermAndIndexMatch() throws IOException {
    HistoryGuard leader = started("leader");
    leader.applying(2, 4, 2, 300);
    HistoryGuard old = started("old");
    assertTrue(old.acceptsLeader(2, leader.published()));

    assertThrows(DamagedException.class, () -> old.applying(2, 4, 2, 200));
  }
}
