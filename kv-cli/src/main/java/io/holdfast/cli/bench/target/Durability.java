package io.holdfast.cli.bench.target;

/** How durable a write is when the server acknowledges it. */
public enum Durability {
  /** Synced to disk. */
  FSYNC("fsync"),
  /** In the page cache, so it can be lost in a power failure. */
  NO_FSYNC("no fsync"),
  /** Depends on the configuration of an external server. */
  UNKNOWN("unknown");

  private final String label;

  Durability(String label) {
    this.label = label;
  }

  /** Returns the label used in tables. */
  public String label() {
    return label;
  }
}
