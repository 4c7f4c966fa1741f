package io.holdfast.kv.internal.engine.state;

import java.util.AbstractList;
import java.util.function.Supplier;

/** A list whose items are produced on demand. It can be iterated once, and retains nothing. */
final class StreamedItems<T> extends AbstractList<T> {
  private final int size;
  private final Supplier<T> source;
  private int next;

  StreamedItems(int size, Supplier<T> source) {
    this.size = size;
    this.source = source;
  }

  @Override
  public T get(int index) {
    if (index != next++) {
      throw new IllegalStateException("streamed items must be read once, in order");
    }
    return source.get();
  }

  @Override
  public int size() {
    return size;
  }
}
