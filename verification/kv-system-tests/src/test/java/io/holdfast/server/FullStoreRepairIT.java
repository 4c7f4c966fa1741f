package io.holdfast.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.support.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server survives an operator who follows every repair that {@code status} prints. */
@Tag("extended")
@Timeout(180)
class FullStoreRepairIT {
  private static final List<String> SMALL_HEAP = List.of("env", "_JAVA_OPTIONS=-Xmx256m");
  private static final Bytes VALUE = Bytes.wrap(new byte[2_000]);
  private static final int MAX_KEYS = 150_000;

  @TempDir Path directory;
  private int keys;

  @Test
  void shouldRaiseTheQuotaOnlyAsFarAsTheHeapAllows() throws Exception {
    Path data = directory.resolve("data");
    try (var server = ServerProcess.startUnder(SMALL_HEAP, data, 0);
        var store = RemoteStore.connect(RemoteOptions.to(server.url()).build())) {
      Bucket bucket = store.createBucket(BucketConfig.of("data"));
      fill(bucket);
      run(server, 0, String.valueOf(problem(server).get("command")));
      assertEquals("no problems\n", run(server, 0, "holdfast status"));

      fill(bucket);

      Map<?, ?> full = problem(server);
      assertEquals("holdfast quota", full.get("command"));
      assertTrue(String.valueOf(full.get("remedy")).contains("'data'"), full.toString());
      assertTrue(run(server, 0, "holdfast quota").contains("smallest heap"));
      assertFalse(server.endsWithin(Duration.ZERO));
    }
    try (var server = ServerProcess.startUnder(SMALL_HEAP, data, 0);
        var store = RemoteStore.connect(RemoteOptions.to(server.url()).build())) {
      assertEquals(keys, store.bucket("data").status().keys());
    }
  }

  private void fill(Bucket bucket) {
    assertThrows(
        LimitExceededException.class,
        () -> {
          while (keys < MAX_KEYS) {
            var batch = Transaction.always();
            for (int i = 0; i < 100; i++) {
              batch.then(Operation.Put.of("k" + (keys + i), VALUE));
            }
            bucket.commit(batch.build());
            keys += 100;
          }
        });
  }

  private static Map<?, ?> problem(ServerProcess server) throws Exception {
    var status = JSON.std.mapFrom(run(server, 1, "holdfast status --json"));
    return (Map<?, ?>) ((List<?>) status.get("problems")).get(0);
  }

  private static String run(ServerProcess server, int exitCode, String command) throws Exception {
    String[] words =
        (command.substring("holdfast ".length()) + " --url " + server.url()).split(" ", -1);
    Process process = new ProcessBuilder(ServerProcess.command(words)).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(exitCode, process.waitFor(), command + ": " + output);
    return output;
  }
}
