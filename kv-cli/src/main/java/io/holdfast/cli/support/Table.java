package io.holdfast.cli.support;

import java.util.StringJoiner;

/**
 * Formats the rows of a listing. Columns have fixed minimum widths, so rows can be printed as they
 * arrive. Cells are never truncated, and callers escape untrusted text. Immutable.
 */
public final class Table {
  /** A name followed by a description. */
  public static final Table NAMED = new Table(" ", 32);

  private final String separator;
  private final int[] widths;

  /** Creates a layout. Cells beyond the given widths are not padded. */
  public Table(String separator, int... widths) {
    this.separator = separator;
    this.widths = widths.clone();
  }

  /** Formats one row, with numbers aligned right and everything else left. */
  public String row(Object... cells) {
    var row = new StringJoiner(separator);
    for (int i = 0; i < cells.length; i++) {
      String text = cells[i].toString();
      String padding = " ".repeat(i < widths.length ? Math.max(0, widths[i] - text.length()) : 0);
      row.add(cells[i] instanceof Number ? padding + text : text + padding);
    }
    return row.toString();
  }
}
