package io.holdfast.kv.internal.engine.command;

import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import java.util.List;

/**
 * Encodes an enum constant as its one-based position in an explicit list, so that reordering the
 * enum cannot change the format. Only append to such lists. Immutable.
 *
 * @param what the enum's name for error messages
 * @param values the constants in encoding order
 */
public record ByteTable<E extends Enum<E>>(String what, List<E> values) {
  /** Copies the list. */
  public ByteTable {
    values = List.copyOf(values);
  }

  /** Writes the byte of {@code value}, which must be in the table. */
  public void write(BinaryWriter out, E value) {
    int place = values.indexOf(value);
    if (place < 0) {
      throw new IllegalArgumentException(
          what + " " + value + " cannot be encoded; supported values are " + values);
    }
    out.u8(place + 1);
  }

  /**
   * Reads a value.
   *
   * @throws io.holdfast.kv.DamagedException for a byte that is not in the table
   */
  public E read(BinaryReader in) {
    int found = in.u8();
    if (found < 1 || found > values.size()) {
      throw in.unknown(what, 1, found, "1 to " + values.size());
    }
    return values.get(found - 1);
  }
}
