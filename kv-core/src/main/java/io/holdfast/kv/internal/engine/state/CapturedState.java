package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.internal.engine.log.AppliedState;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;

/**
 * An immutable snapshot of the whole state. Any thread can serialize or hash it while further
 * entries are applied.
 */
public final class CapturedState implements AppliedState.Captured {
  private final SnapshotHeader header;
  private final List<CapturedBucket> buckets;

  CapturedState(SnapshotHeader header, List<CapturedBucket> buckets) {
    this.header = header;
    this.buckets = List.copyOf(buckets);
  }

  @Override
  public long appliedIndex() {
    return header.appliedIndex();
  }

  SnapshotHeader header() {
    return header;
  }

  /** Returns the buckets in name order. */
  List<CapturedBucket> buckets() {
    return buckets;
  }

  @Override
  public int form() {
    boolean consumers = buckets.stream().anyMatch(bucket -> !bucket.consumers().isEmpty());
    return Math.max(header.format(), consumers ? SnapshotWriter.WITH_QUOTA_SOURCE : 0);
  }

  @Override
  public void writeTo(OutputStream sink) throws IOException {
    new SnapshotWriter(sink).write(this);
  }

  @Override
  public long hash() {
    var hash = new HashingStream();
    try {
      writeTo(hash);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return hash.value();
  }

  /** Hashes what is written to it, 8 bytes at a time. */
  private static final class HashingStream extends OutputStream {
    private static final long PRIME = 0x9E3779B97F4A7C15L;
    private static final VarHandle WORDS =
        MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private long state = 1;
    private long word;
    private long length;

    @Override
    public void write(int octet) {
      word = word << 8 | (octet & 0xff);
      if (++length % Long.BYTES == 0) {
        mix(word);
      }
    }

    @Override
    public void write(byte[] source, int offset, int count) {
      int at = offset;
      int end = offset + count;
      while (at < end && length % Long.BYTES != 0) {
        write(source[at++]);
      }
      for (; at + Long.BYTES <= end; at += Long.BYTES) {
        word = (long) WORDS.get(source, at);
        length += Long.BYTES;
        mix(word);
      }
      while (at < end) {
        write(source[at++]);
      }
    }

    long value() {
      mix(word);
      mix(length);
      return state;
    }

    private void mix(long next) {
      long mixed = (state ^ next) * PRIME;
      state = mixed ^ mixed >>> 29;
    }
  }
}
