package io.holdfast.kv;

import java.util.List;

/**
 * A list read at a single bucket revision.
 *
 * @param <T> the item type
 * @param items the items, in the order specified by the method that returned them
 * @param revision the bucket's last revision at the time of the read
 */
public record Listing<T>(List<T> items, long revision) {
  /** Copies the list. */
  public Listing {
    items = List.copyOf(items);
  }
}
