package io.holdfast.cli.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.node.HoldfastNode;
import io.holdfast.raft.internal.storage.StorageFaultException;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HaltMessageTest {
  private static final String PROMISE = "No acknowledged write is lost";

  @TempDir Path folder;

  @Test
  @Tag("extended")
  void shouldPromiseNothingIfTheDirectoryIsGone() throws IOException {
    var fatal = new CompletableFuture<Throwable>();
    Path data = folder.resolve("data");
    var node = HoldfastNode.builder().data(data).onFatal(fatal::complete).start();
    try (node) {
      Files.move(data, folder.resolve("trash"));

      String said = said(Eventually.within(Duration.ofSeconds(60), fatal));

      assertFalse(said.contains(PROMISE), said);
    }
  }

  @Test
  void shouldTellAMissingFileFromAnOrdinaryError() {
    var missing = new StorageFaultException("failed", new NoSuchFileException("spare.tmp"));
    assertFalse(said(new StorageFaultException("disabled", missing)).contains(PROMISE));
    assertTrue(
        said(new StorageFaultException("failed", new IOException("I/O error"))).contains(PROMISE));
  }

  @Test
  void shouldNameMemoryAsTheCauseOfAFailedWrite() {
    var full = new StorageFaultException("failed", new OutOfMemoryError("Java heap space"));

    assertTrue(said(full).startsWith(" because it ran out of memory"));
    assertTrue(said(new StorageFaultException("disabled", full)).contains("ran out of memory"));
    assertFalse(said(new StorageFaultException("failed", new IOException())).contains("memory"));
  }

  private String said(Throwable fault) {
    return ServerCommand.because(fault, fault.getMessage(), folder);
  }
}
