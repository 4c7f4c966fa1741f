package io.holdfast.cli.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.LockStatus.Grip;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how the holder of a lock is printed. */
class HolderFormatTest {
  private static String described(String owner, Grip grip) {
    return described(owner, "pod-3", grip);
  }

  private static String described(String owner, String host, Grip grip) {
    return HolderFormat.text(
        new LockStatus.Holder(
            owner,
            host,
            new FencingToken(1, 7),
            Bytes.EMPTY,
            Optional.empty(),
            Instant.EPOCH,
            grip,
            "",
            "",
            ""));
  }

  @Test
  void shouldDescribeHeldReleasedAndForeignLocksDifferently() {
    assertEquals(
        "alice on pod-3 holds it with fencing token "
            + new FencingToken(1, 7)
            + " since 1970-01-01T00:00:00Z",
        described("alice", Grip.HELD));
    assertEquals(
        "alice holds it with fencing token "
            + new FencingToken(1, 7)
            + " since 1970-01-01T00:00:00Z",
        described("alice", "", Grip.HELD));
    assertEquals(
        "alice on pod-3 released it early; it stays locked until its minimum hold time ends",
        described("alice", Grip.RESTING));
    assertEquals(
        "its key was not written by a lock client, and blocks it until deleted",
        described("", Grip.FOREIGN));
  }
}
