package io.holdfast.net.server.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.holdfast.kv.Bytes;
import io.holdfast.net.fuzz.ByteMutator;
import io.holdfast.net.fuzz.FrameGenerator;
import io.holdfast.net.fuzz.FuzzRandom;
import io.holdfast.net.fuzz.FuzzRunner;
import io.holdfast.net.fuzz.Publication;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Any bytes, cut anywhere: the decoder never throws, gives the same frames however the bytes came,
 * holds no more than its limits say, allocates in proportion to what came, and leaks nothing.
 */
@Tag("extended")
class FrameDecoderFuzzTest {
  private static final FrameLimits LIMITS = new FrameLimits(512, 4096, 2048);
  private static final int PIECE = 700;

  /**
   * What may be held: one control line and one payload, in a buffer that grows by doubling; read
   * bytes in front of them that are discarded after 16 reads; and the piece that just came.
   */
  private static final int MAX_HELD = 2 * (512 + 4096 + 4 + 18 * PIECE);

  /** Allocated per byte of input: an empty frame of six bytes costs an object and its place. */
  private static final int MAX_ALLOCATED_PER_BYTE = 200;

  private static final int ALLOCATED_ANYWAY = 256 * 1024;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  @Test
  void shouldDecodeEveryValidFormOfAFrame() {
    FuzzRunner.run(
        "FrameDecoderFuzzTest#shouldDecodeEveryValidFormOfAFrame",
        15,
        (dice, seed) -> {
          List<FrameGenerator.Spelled> frames = frames(dice);
          List<ClientFrame> meant = frames.stream().map(FrameGenerator.Spelled::frame).toList();

          assertEquals(meant, decode(pieces(dice, bytes(frames))));
          return 1;
        });
  }

  @Test
  void shouldDecodeMalformedInputIdenticallyWhereverItIsSplit() {
    FuzzRunner.run(
        "FrameDecoderFuzzTest#shouldDecodeMalformedInputIdenticallyWhereverItIsSplit",
        35,
        (dice, seed) -> {
          byte[] bytes = ByteMutator.mangle(dice, bytes(frames(dice)));
          List<ClientFrame> whole = decode(List.of(bytes));

          assertEquals(untold(whole), untold(decode(pieces(dice, bytes))));
          assertTrue(
              whole.stream().filter(ClientFrame.Violation.class::isInstance).count() <= 1,
              "went on after a violation");
          return 1;
        });
  }

  @Test
  void shouldBoundBufferedInputDuringAFlood() {
    FuzzRunner.run(
        "FrameDecoderFuzzTest#shouldBoundBufferedInputDuringAFlood",
        1,
        (dice, seed) -> {
          byte[] once = dice.oneIn(2) ? dice.bytes(40) : bytes(frames(dice));
          byte[] start = ByteMutator.mangle(dice, once);
          var flood = new ByteArrayOutputStream();
          while (flood.size() < 4 * MAX_HELD) {
            flood.writeBytes(start.length == 0 ? new byte[] {'P'} : start);
          }
          decode(pieces(dice, flood.toByteArray()));
          return 1;
        });
  }

  /** A line that is too long and has no valid verb may get either error. */
  private static List<ClientFrame> untold(List<ClientFrame> frames) {
    return frames.stream()
        .map(frame ->
            frame instanceof ClientFrame.Violation ? new ClientFrame.Violation("any", "") : frame)
        .toList();
  }

  private static List<FrameGenerator.Spelled> frames(FuzzRandom dice) {
    var frames = new ArrayList<FrameGenerator.Spelled>();
    frames.add(FrameGenerator.connect(dice));
    for (int left = dice.below(8); left > 0; left--) {
      String headers = dice.oneIn(3) ? "NATS/1.0\r\nName: " + dice.below(100) + "\r\n\r\n" : "";
      int length = dice.oneIn(10) ? dice.below(4096 - 40) : dice.below(60);
      frames.add(
          FrameGenerator.any(
              dice,
              new Publication(
                  "a" + FrameGenerator.subject(dice), headers, Bytes.wrap(dice.bytes(length)))));
    }
    return frames;
  }

  private static byte[] bytes(List<FrameGenerator.Spelled> frames) {
    var bytes = new ByteArrayOutputStream();
    frames.forEach(frame -> bytes.writeBytes(frame.bytes().toArray()));
    return bytes.toByteArray();
  }

  private static List<byte[]> pieces(FuzzRandom dice, byte[] bytes) {
    var pieces = new ArrayList<byte[]>();
    int longest = dice.of(1, 7, 60, PIECE);
    int least = Math.max(1, bytes.length / 400);
    for (int from = 0; from < bytes.length; ) {
      int to = Math.min(bytes.length, from + Math.max(least, dice.between(1, longest)));
      pieces.add(Arrays.copyOfRange(bytes, from, to));
      from = to;
    }
    return pieces;
  }

  private static List<ClientFrame> decode(List<byte[]> pieces) {
    int arrived = pieces.stream().mapToInt(piece -> piece.length).sum();
    long most = ALLOCATED_ANYWAY + (long) MAX_ALLOCATED_PER_BYTE * arrived + 1024L * pieces.size();
    long before = THREADS.getCurrentThreadAllocatedBytes();
    List<ClientFrame> frames = decodeOnce(pieces);
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
    if (allocated > most) {
      // Classes that were loaded on the way are loaded only once.
      long again = THREADS.getCurrentThreadAllocatedBytes();
      decodeOnce(pieces);
      allocated = THREADS.getCurrentThreadAllocatedBytes() - again;
      assertTrue(
          allocated <= most,
          allocated + " bytes allocated for " + arrived + " in " + pieces.size() + " pieces");
    }
    return frames;
  }

  private static List<ClientFrame> decodeOnce(List<byte[]> pieces) {
    var memory = new UnpooledByteBufAllocator(false, true);
    var channel = new EmbeddedChannel();
    channel.config().setAllocator(memory);
    channel.pipeline().addLast(new FrameDecoder(LIMITS));
    var frames = new ArrayList<ClientFrame>();
    for (byte[] piece : pieces) {
      channel.writeInbound(memory.buffer(piece.length).writeBytes(piece));
      long held = memory.metric().usedHeapMemory() + memory.metric().usedDirectMemory();
      assertTrue(held <= Math.max(MAX_HELD, 2 * piece.length), held + " bytes held");
      take(channel, frames);
    }
    channel.finish();
    take(channel, frames);
    assertEquals(0, memory.metric().usedHeapMemory(), "heap buffers not released");
    assertEquals(0, memory.metric().usedDirectMemory(), "direct buffers not released");
    return frames;
  }

  private static void take(EmbeddedChannel channel, List<ClientFrame> frames) {
    for (ClientFrame frame = channel.readInbound(); frame != null; frame = channel.readInbound()) {
      frames.add(frame);
    }
  }
}
