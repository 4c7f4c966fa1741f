package io.holdfast.simulation;

/** How the simulated network treats a request and its reply. */
public enum Fate {
  /** The request and its reply both arrive. */
  DELIVERED,
  /** The request arrives twice, the second time late. */
  DOUBLED,
  /** The request is dropped. */
  LOST,
  /** The request arrives after its sender has timed out. */
  LATE,
  /** The request arrives, but its reply is dropped. */
  UNANSWERED
}
