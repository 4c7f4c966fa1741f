package io.holdfast.kv.internal.engine.state;

import java.util.AbstractCollection;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of append-only chunks, so that an immutable snapshot copies only one reference per
 * chunk. A chunk is released when its last item is removed. Confined to the apply thread.
 */
final class ChunkedQueue<T> {
  private static final int FIRST_CHUNK = 4;
  private static final int MAX_CHUNK = 256;

  private final ArrayDeque<T[]> chunks = new ArrayDeque<>();

  /** Items removed from the first chunk. */
  private int removed;

  /** Items in the last chunk. */
  private int filled;

  private int size;

  void add(T item) {
    T[] last = chunks.peekLast();
    if (last == null || filled == last.length) {
      last = chunk(last == null ? FIRST_CHUNK : Math.min(last.length * 2, MAX_CHUNK));
      chunks.addLast(last);
      filled = 0;
    }
    last[filled++] = item;
    size++;
  }

  int size() {
    return size;
  }

  /** Returns the oldest item, or null if the queue is empty. */
  @Nullable T peek() {
    return size == 0 ? null : chunks.getFirst()[removed];
  }

  /** Removes the oldest item. The queue must not be empty. */
  T remove() {
    T oldest = chunks.getFirst()[removed];
    removed++;
    size--;
    if (size == 0) {
      chunks.clear();
      removed = 0;
    } else if (removed == chunks.getFirst().length) {
      chunks.removeFirst();
      removed = 0;
    }
    return oldest;
  }

  /** Returns the newest matching item, or null if none matches. */
  @Nullable T findNewest(Predicate<? super T> wanted) {
    int left = size;
    int at = filled;
    Iterator<T[]> backwards = chunks.descendingIterator();
    while (left > 0) {
      T[] chunk = backwards.next();
      for (at = at < 0 ? chunk.length : at; at > 0 && left > 0; left--) {
        T item = chunk[--at];
        if (wanted.test(item)) {
          return item;
        }
      }
      at = -1;
    }
    return null;
  }

  /** Returns an immutable snapshot, oldest first. */
  Collection<T> capture() {
    return new Captured<>(List.copyOf(chunks), removed, size);
  }

  @SuppressWarnings("unchecked") // The array never escapes this class.
  private T[] chunk(int length) {
    return (T[]) new Object[length];
  }

  /** A view of chunks that starts at offset {@code first} in the first chunk. */
  private static final class Captured<T> extends AbstractCollection<T> {
    private final List<T[]> chunks;
    private final int first;
    private final int size;

    Captured(List<T[]> chunks, int first, int size) {
      this.chunks = chunks;
      this.first = first;
      this.size = size;
    }

    @Override
    public int size() {
      return size;
    }

    @Override
    public Iterator<T> iterator() {
      return new Iterator<>() {
        private int chunk;
        private int at = first;
        private int left = size;

        @Override
        public boolean hasNext() {
          return left > 0;
        }

        @Override
        public T next() {
          if (left == 0) {
            throw new NoSuchElementException("no more items");
          }
          if (at == chunks.get(chunk).length) {
            chunk++;
            at = 0;
          }
          left--;
          return chunks.get(chunk)[at++];
        }
      };
    }
  }
}
