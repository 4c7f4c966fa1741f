package io.holdfast.kv.internal.engine.table;

import org.jspecify.annotations.Nullable;

/**
 * A 64-way radix tree of entries by revision. It grows at the root and frees empty nodes. There is
 * one writer; readers are lock-free and may miss concurrent changes.
 *
 * <p>{@link #capture} takes a copy-on-write snapshot, after which each node is copied on its first
 * change.
 *
 * <p>A lookup takes one step per 6 revision bits. With random overwrites, each entry uses about
 * five 4-byte slots.
 */
final class RevisionTree {
  private static final int WIDTH = RevisionNode.WIDTH;

  /** Nodes of older generations belong to snapshots. Writer only. */
  private int generation;

  private volatile RevisionNode root = new RevisionNode(0, 0, generation);

  /** The last leaf, kept even when empty because it receives the next revision. Writer only. */
  private RevisionNode tail = root;

  /** Adds an entry or replaces the one with the same revision. Writer only. */
  void put(StoredEntry stored) {
    long revision = stored.revision();
    RevisionNode leaf =
        tail.covers(revision) && tail.generation == generation ? tail : leafFor(revision);
    leaf.set(leaf.slotOf(revision), stored);
  }

  /** Removes the entry with {@code revision}. Writer only. */
  void remove(long revision) {
    if (get(revision) != null) {
      remove(ownRoot(), revision);
    }
  }

  @Nullable StoredEntry get(long revision) {
    RevisionNode node = root;
    if (!node.covers(revision)) {
      return null;
    }
    while (!node.isLeaf()) {
      Object child = node.at(node.slotOf(revision));
      if (child == null) {
        return null;
      }
      node = (RevisionNode) child;
    }
    return (StoredEntry) node.at(node.slotOf(revision));
  }

  /** Returns a forward iterator for use by one thread. */
  Walk walk() {
    return new Walk();
  }

  /** Captures the current {@code size} entries in constant time. Writer only. */
  CapturedEntries capture(long size) {
    generation++;
    return new CapturedEntries(root, size);
  }

  /** Iterates in revision order, caching the current leaf. */
  final class Walk {
    private @Nullable RevisionNode leaf;

    /** Returns the first entry in the inclusive range, or null. */
    @Nullable StoredEntry next(long from, long to) {
      long low = from;
      RevisionNode at = leaf;
      if (at != null && at.covers(low)) {
        StoredEntry found = at.firstEntry(low);
        // Check after reading: a retired leaf may lack newly published entries.
        if (!at.isRetired()) {
          if (found != null) {
            return found.revision() <= to ? found : null;
          }
          low = at.base + WIDTH;
        }
      }
      while (low <= to) {
        at = root.leafFrom(low);
        if (at == null) {
          return null;
        }
        leaf = at;
        StoredEntry found = at.firstEntry(low);
        if (found != null) {
          return found.revision() <= to ? found : null;
        }
        low = at.base + WIDTH;
      }
      return null;
    }
  }

  private RevisionNode leafFor(long revision) {
    while (!root.covers(revision)) {
      RevisionNode lower = root;
      var higher = new RevisionNode(0, lower.shift() + RevisionNode.BITS, generation);
      if (!lower.isUnused() || isTail(lower)) {
        higher.set(0, lower);
      }
      root = higher;
    }
    RevisionNode node = ownRoot();
    while (!node.isLeaf()) {
      node = ownChild(node, revision);
    }
    if (node.base > tail.base) {
      RevisionNode before = tail;
      tail = node;
      if (before.isUnused()) {
        remove(ownRoot(), before.base);
      }
    }
    return node;
  }

  private RevisionNode ownRoot() {
    RevisionNode now = root;
    if (now.generation != generation) {
      now = own(now);
      root = now;
    }
    return now;
  }

  /** Returns the writable child that covers {@code revision}, creating it if necessary. */
  private RevisionNode ownChild(RevisionNode parent, long revision) {
    int slot = parent.slotOf(revision);
    Object found = parent.at(slot);
    RevisionNode child =
        found == null
            ? RevisionNode.at(revision, parent.shift() - RevisionNode.BITS, generation)
            : (RevisionNode) found;
    if (child.generation != generation) {
      child = own(child);
    }
    if (child != found) {
      parent.set(slot, child);
    }
    return child;
  }

  private RevisionNode own(RevisionNode node) {
    RevisionNode copy = node.successor(generation);
    if (isTail(node)) {
      tail = copy;
    }
    return copy;
  }

  /** Clears a slot and frees empty ancestors. {@code node} must be writable. */
  private void remove(RevisionNode node, long revision) {
    int slot = node.slotOf(revision);
    if (node.at(slot) == null) {
      return;
    }
    if (!node.isLeaf()) {
      RevisionNode child = ownChild(node, revision);
      remove(child, revision);
      if (!child.isUnused() || isTail(child)) {
        return;
      }
    }
    node.clear(slot);
  }

  private boolean isTail(RevisionNode node) {
    return node == tail;
  }
}
