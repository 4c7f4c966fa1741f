package io.holdfast.net.server.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.net.server.internal.protocol.FrameEncoder;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("G35")
class BacklogsTest {
  private static final long MIB = 1 << 20;

  private final Backlogs backlogs = new Backlogs(sum -> 100 * MIB);

  @Test
  void shouldEvictOnlyTheLargestBacklogOnceTheSumExceedsTheLimit() {
    var readers = List.of(new Slow(30), new Slow(50), new Slow(20));
    assertTrue(readers.stream().noneMatch(each -> each.evicted));
    assertFalse(new Slow(10).evicted);
    assertFalse(new Slow(10).evicted, "the evicted backlog is about to be freed");
    assertEquals(List.of(false, true, false), readers.stream().map(each -> each.evicted).toList());
  }

  @Test
  void shouldNotCountAClosedConnection() {
    backlogs.remove(new Slow(60));
    assertFalse(new Slow(70).evicted);
  }

  @Test
  void shouldCountABacklogThatGrowsOnlyAtAFlush() {
    var channel =
        new EmbeddedChannel() {
          private long backlog;

          @Override
          public Channel flush() {
            backlog = Long.MAX_VALUE / 2;
            return this;
          }

          @Override
          public long bytesBeforeWritable() {
            return backlog;
          }
        };
    channel.pipeline().addLast(new FrameEncoder());
    var connection = new Connection(1, channel, Long.MAX_VALUE, () -> {});
    connection.flush();
    connection.markClosed();
    assertFalse(channel.isOpen());
  }

  @ParameterizedTest
  @CsvSource({
    "512,1024,672,264",
    "512,1024,64,384",
    "8192,65536,8192,7936",
    "1024,1024,1024,72",
    "32,1024,32,24"
  })
  void shouldLeaveAReserveOfTheScarcerMemory(long direct, long process, long other, long limit) {
    assertEquals(limit * MIB, BacklogMemory.limit(direct * MIB, process * MIB, other * MIB));
  }

  private final class Slow implements Backlogs.Reader {
    private final long bytes;
    private boolean evicted;

    Slow(long mebibytes) {
      bytes = mebibytes * MIB;
      backlogs.grew(this, bytes);
    }

    @Override
    public long backlogBytes() {
      return bytes;
    }

    @Override
    public void evict(long limit) {
      evicted = true;
    }
  }
}
