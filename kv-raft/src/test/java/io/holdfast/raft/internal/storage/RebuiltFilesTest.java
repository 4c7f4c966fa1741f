package io.holdfast.raft.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage to the files that a node rebuilds by itself. */
class RebuiltFilesTest {
  @Test
  void shouldWarnWithThePathButWithoutTheGeneralRemedy(@TempDir Path folder) throws Exception {
    for (String name : List.of("peers", "history", "nodes")) {
      Files.writeString(folder.resolve(name), "damaged");
    }
    var scope = StorageScope.standalone();
    try (var log = new LogText()) {
      assertTrue(new PeersFile(folder, scope).read().isEmpty());
      assertTrue(new HistoryFile(folder, scope).read().isEmpty());
      assertFalse(new NodeListFile(folder, scope).holds("list"));

      Eventually.until(
          Duration.ofSeconds(30), "three warnings", () -> log.lines("ends after 7 bytes") == 3);
      assertEquals(3, log.lines(folder.toString()), log::all);
      assertEquals(0, log.lines("set the data directory aside"), log::all);
    }
  }

  @Test
  void shouldNameTheRemedyForANodeThatNeedsItsDamagedMemberList(@TempDir Path folder)
      throws Exception {
    Files.writeString(folder.resolve("peers"), "damaged");
    try (var log = new LogText()) {
      assertTrue(new PeersFile(folder, StorageScope.standalone()).read().isEmpty());

      Eventually.until(
          Duration.ofSeconds(30), "the warning", () -> log.lines(folder.toString()) == 1);
      assertEquals(1, log.lines("If it is refused or cannot rejoin"), log::all);
      assertEquals(1, log.lines("'cluster heal'"), log::all);
    }
  }
}
