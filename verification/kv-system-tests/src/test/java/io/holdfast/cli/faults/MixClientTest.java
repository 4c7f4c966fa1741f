package io.holdfast.cli.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.simulation.history.Op;
import io.holdfast.simulation.history.Op.Kind;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how a call is recorded for the checkers. */
class MixClientTest {
  private static final int DELETE = 76;

  /** Otherwise a watch that misses it would not be detected. */
  @Test
  void shouldRecordTheRevisionOfADelete() {
    long seed =
        LongStream.range(0, 10_000)
            .filter(each -> new Random(each).nextInt(100) == DELETE)
            .findFirst()
            .orElseThrow();
    var client = new MixClient("c", new Deleting(), seed);
    var called = new AtomicBoolean();

    client.run(() -> called.getAndSet(true));

    assertEquals(1, client.history().size());
    Op delete = client.history().get(0);
    assertEquals(Kind.DELETE, delete.kind());
    assertEquals(7, delete.revision());
  }

  private static final class Deleting implements MixStore {
    @Override
    public @Nullable Found get(String key) {
      return null;
    }

    @Override
    public long put(String key, String value) {
      throw new IllegalStateException("no put was due");
    }

    @Override
    public long create(String key, String value) {
      throw new IllegalStateException("no create was due");
    }

    @Override
    public long update(String key, String value, long expected) {
      throw new IllegalStateException("no update was due");
    }

    @Override
    public long delete(String key) {
      return 7;
    }

    @Override
    public void close() {}
  }
}
