package io.holdfast.kv.internal.engine.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RevisionTree} node with 64 slots, holding entries in a leaf and children otherwise.
 *
 * <p>Only nodes of the current generation are modified. Older nodes belong to snapshots and are
 * immutable except for {@link #isRetired}. Slots use release/acquire access.
 */
final class RevisionNode {
  static final int BITS = 6;
  static final int WIDTH = 1 << BITS;
  private static final int MASK = WIDTH - 1;
  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Object[].class);

  /** The first revision that this node covers. */
  final long base;

  /** The tree generation in which this node was created. */
  final int generation;

  /** The number of revision bits resolved below this node; 0 for a leaf. */
  private final byte shift;

  /** The number of occupied slots. Writer only. */
  private byte used;

  private volatile boolean retired;
  private final @Nullable Object[] slots;

  RevisionNode(long base, int shift, int generation) {
    this(base, (byte) shift, (byte) 0, generation, new @Nullable Object[WIDTH]);
  }

  private RevisionNode(long base, byte shift, byte used, int generation, @Nullable Object[] slots) {
    this.base = base;
    this.shift = shift;
    this.used = used;
    this.generation = generation;
    this.slots = slots;
  }

  /** Creates the node that covers {@code revision} at the given height. */
  static RevisionNode at(long revision, int shift, int generation) {
    return new RevisionNode(revision >>> shift >>> BITS << BITS << shift, shift, generation);
  }

  boolean isLeaf() {
    return shift == 0;
  }

  int shift() {
    return shift;
  }

  boolean isUnused() {
    return used == 0;
  }

  int slotOf(long revision) {
    return (int) (revision >>> shift) & MASK;
  }

  boolean covers(long revision) {
    return (revision - base) >>> shift >>> BITS == 0;
  }

  @Nullable Object at(int slot) {
    return SLOT.getAcquire(slots, slot);
  }

  /** Puts {@code value} into a slot. Writer only. */
  void set(int slot, Object value) {
    if (slots[slot] == null) {
      used++;
    }
    SLOT.setRelease(slots, slot, value);
  }

  /** Empties a slot that is in use. Writer only. */
  void clear(int slot) {
    used--;
    SLOT.setRelease(slots, slot, null);
  }

  /** Returns a writable copy and marks this node as retired. */
  RevisionNode successor(int newGeneration) {
    var copy = new RevisionNode(base, shift, used, newGeneration, slots.clone());
    retired = true;
    return copy;
  }

  /**
   * Returns whether this node has been replaced. If this is false after a read, the read saw
   * everything published before it began.
   */
  boolean isRetired() {
    return retired;
  }

  /** Returns this leaf's first entry at or after {@code from}, or null. */
  @Nullable StoredEntry firstEntry(long from) {
    for (int slot = from <= base ? 0 : slotOf(from); slot < WIDTH; slot++) {
      Object found = at(slot);
      if (found != null) {
        return (StoredEntry) found;
      }
    }
    return null;
  }

  /** Returns the first leaf that may contain a revision at or after {@code from}, or null. */
  @Nullable RevisionNode leafFrom(long from) {
    if (from > base && !covers(from)) {
      return null;
    }
    if (isLeaf()) {
      return this;
    }
    for (int slot = from <= base ? 0 : slotOf(from); slot < WIDTH; slot++) {
      Object child = at(slot);
      RevisionNode leaf = child == null ? null : ((RevisionNode) child).leafFrom(from);
      if (leaf != null) {
        return leaf;
      }
    }
    return null;
  }
}
