package io.holdfast.kv.internal.engine.log;

/**
 * The replicated cluster member list, which is opaque to the state machine. Immutable.
 *
 * @param version incremented on each change; 0 if never written
 * @param text the encoded list; empty if never written
 */
public record MemberList(long version, String text) {
  /** The value before any member list has been written. */
  public static final MemberList NONE = new MemberList(0, "");
}
