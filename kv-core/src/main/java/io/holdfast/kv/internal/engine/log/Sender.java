package io.holdfast.kv.internal.engine.log;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import org.jspecify.annotations.Nullable;

/**
 * The source of a command: a client, or one <em>chain</em> of a client's writes. Once a write of a
 * chain has failed, its later writes are refused, so that the client can send them all again in
 * their order (guarantee G51). Thread-safe.
 */
public final class Sender {
  /** The callers in this process. */
  public static final Sender LOCAL = client();

  private enum State {
    INTACT,
    OVERLOADED,
    UNAVAILABLE
  }

  private final @Nullable Sender client;
  private volatile State state = State.INTACT;

  private Sender(@Nullable Sender client) {
    this.client = client;
  }

  /** Returns a new client, whose writes do not depend on each other. */
  public static Sender client() {
    return new Sender(null);
  }

  /** Returns a new chain of the same client. */
  public Sender newChain() {
    return new Sender(owner());
  }

  /** Returns the client that this chain belongs to, or this client itself. */
  public Sender owner() {
    return client == null ? this : client;
  }

  /** Returns whether this is a chain. The writes of a chain never have priority. */
  public boolean isChain() {
    return client != null;
  }

  /** Breaks this chain, because one of its writes has failed. Has no effect on a client. */
  public void failed(boolean overloaded) {
    if (isChain()) {
      state = overloaded ? State.OVERLOADED : State.UNAVAILABLE;
    }
  }

  /** Returns the rejection of a further write if this chain is broken, otherwise null. */
  public @Nullable HoldfastException refusal() {
    return switch (state) {
      case INTACT -> null;
      case OVERLOADED ->
          new OverloadedException(
              "too many pending writes: an earlier write of this client was refused; nothing was written, try again or write less at a time");
      case UNAVAILABLE ->
          new UnavailableException(
              "nothing was written: an earlier write of this client failed or is missing; send both again");
    };
  }
}
