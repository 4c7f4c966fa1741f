package io.holdfast.net.server.internal.jetstream.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ApiServiceTest {
  @Test
  void shouldWarnAboutFailedRequestsAtMostOnceASecond() {
    var counts = new ApiCounts();
    var log = new ByteArrayOutputStream();
    var ignored =
        (Reply)
            Proxy.newProxyInstance(
                Reply.class.getClassLoader(),
                new Class<?>[] {Reply.class},
                (self, method, arguments) -> null);
    PrintStream before = System.err;
    long began = System.nanoTime();
    try (var store = MemoryStore.open()) {
      var service =
          new ApiService(counts, store)
              .route(
                  "FAIL",
                  "fail",
                  request -> {
                    throw new UnavailableException("no leader");
                  });
      System.setErr(new PrintStream(log, true, UTF_8));
      for (int i = 0; i < 1000; i++) {
        service.handle(
            new Request(
                "$JS.API.FAIL", Headers.NONE, Bytes.EMPTY, Permissions.ALL, "", "a local caller"),
            ignored);
      }
    } finally {
      System.setErr(before);
    }

    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
    long lines = log.toString(UTF_8).lines().filter(line -> line.contains("FAIL failed")).count();
    assertTrue(lines >= 1 && lines <= seconds + 1, lines + " lines in " + seconds + " s");
    assertEquals(1000, counts.errors());
  }
}
