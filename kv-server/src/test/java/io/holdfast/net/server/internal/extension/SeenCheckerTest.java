package io.holdfast.net.server.internal.extension;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.access.BucketRight;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.internal.wire.SeenCheck;
import io.holdfast.net.internal.wire.SeenRevision;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeenCheckerTest {
  private final LocalStore store = MemoryStore.open();
  private final CompletableFuture<Void> barrier = new CompletableFuture<>();
  private long incarnation;
  private boolean isolated;

  @BeforeEach
  void write() throws InterruptedException {
    var bucket = store.createBucket(BucketConfig.of("B"));
    bucket.put("k", "v");
    incarnation = bucket.status().incarnation();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private CompletableFuture<SeenCheck> check(String bucket, long later, long revision) {
    var node =
        (LocalStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LocalStore.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "readBarrier" -> barrier;
                      case "isIsolated" -> isolated;
                      default -> method.invoke(store, arguments);
                    });
    var user = Permissions.ofBuckets(Map.of("B", BucketRight.READ, "C", BucketRight.READ));
    return SeenChecker.check(
            node, List.of(new SeenRevision(bucket, incarnation + later, revision)), user)
        .toCompletableFuture();
  }

  @ParameterizedTest
  @CsvSource({
    "B, 0, 1, ''",
    "B, 0, 2, B",
    "B, -1, 9, ''",
    "B, 1, 0, B",
    "C, -1, 9, ''",
    "C, 1, 0, C",
    "forbidden, 1, 0, ''"
  })
  void shouldTellAnOldCopyFromADeletedOrRecreatedBucket(
      String bucket, long later, long revision, String behind) {
    var result = check(bucket, later, revision);
    assertEquals(behind.isEmpty(), result.isDone());

    barrier.complete(null);

    assertEquals(new SeenCheck(true, behind), result.join());
  }

  @Test
  void shouldAcceptAFollowerThatCatchesUp() throws InterruptedException {
    var result = check("B", 0, 2);
    store.bucket("B").put("k", "later");
    barrier.complete(null);

    assertEquals(SeenCheck.REACHED, result.join());
  }

  @Test
  void shouldNotJudgeWithoutALeader() {
    var waiting = check("B", 0, 2);
    isolated = true;
    assertEquals(new SeenCheck(false, ""), check("B", 0, 2).getNow(SeenCheck.REACHED));

    barrier.completeExceptionally(new UnavailableException("no leader"));

    assertEquals(new SeenCheck(false, ""), waiting.join());
  }
}
