package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WriteOptions;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server without a quota ends when its heap is full, so that a supervisor notices. */
@Tag("soak")
class FullHeapIT {
  /** Unlike the other variables, this one overrides the command line. */
  private static final List<String> SMALL_HEAP =
      List.of("env", "_JAVA_OPTIONS=-Xmx64m -XX:-UseSerialGC -XX:+UseG1GC");

  private static final Bytes VALUE = Bytes.wrap(new byte[1000]);

  @TempDir Path directory;
  private int keys;

  @Test
  void shouldExitWhenTheHeapIsFull() throws Exception {
    try (var server =
            ServerProcess.startUnder(SMALL_HEAP, directory.resolve("data"), 0, "--no-quota");
        var store =
            RemoteStore.connect(
                RemoteOptions.to(server.url()).requestTimeout(Duration.ofSeconds(2)).build())) {
      Bucket bucket =
          Eventually.once(
              Duration.ofMinutes(1),
              HoldfastException.class,
              () -> store.openOrCreateBucket(BucketConfig.of("b")));

      Eventually.until(
          Duration.ofMinutes(2),
          "the server to exit",
          () -> {
            writeUntilFailure(bucket);
            return server.endsWithin(Duration.ofSeconds(1));
          });

      assertEquals(ExitCode.LOCAL_FAULT, server.awaitEnd(Duration.ZERO));
      String errors = Files.readString(directory.resolve("data.err"));
      assertTrue(errors.contains("memory"), errors);
    }
  }

  /** Writes at most twice the heap. */
  private void writeUntilFailure(Bucket bucket) throws InterruptedException {
    try {
      for (int round = 0; round < 1280; round++) {
        var writes = new ArrayList<CompletionStage<Long>>();
        for (int i = 0; i < 100; i++) {
          writes.add(bucket.putAsync("k" + keys++, VALUE, WriteOptions.DEFAULT));
        }
        for (CompletionStage<Long> write : writes) {
          Waiting.on(write);
        }
      }
    } catch (HoldfastException expected) {
      // The server is collecting garbage, or has exited.
    }
  }
}
