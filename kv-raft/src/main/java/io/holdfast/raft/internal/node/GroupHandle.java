package io.holdfast.raft.internal.node;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe reference to the consensus group, which may be joining, active or stopped. If the
 * node stops while joining, the group is closed as soon as it opens; otherwise the node could be
 * elected and then reject every write.
 *
 * @param <G> the group type
 */
public final class GroupHandle<G> {
  private sealed interface State<G> {}

  private record Joining<G>() implements State<G> {}

  private record Active<G>(G group) implements State<G> {}

  /** Keeps the group, if any, which rejects calls itself once closed. */
  private record Stopped<G>(HoldfastException reason, @Nullable G group) implements State<G> {}

  private final AtomicReference<State<G>> state = new AtomicReference<>(new Joining<>());
  private final Consumer<? super G> closing;

  /** Creates a handle. {@code closing} must be idempotent. */
  public GroupHandle(Consumer<? super G> closing) {
    this.closing = closing;
  }

  /**
   * Stores the opened group.
   *
   * @throws UnavailableException if the node has already stopped, after closing the group
   */
  public void set(G group) {
    State<G> before = state.getAndUpdate(now -> now instanceof Joining ? new Active<>(group) : now);
    if (before instanceof Stopped<G> givenUp) {
      closing.accept(group);
      throw new UnavailableException(
          "the node stopped during startup: " + givenUp.reason().getMessage(), givenUp.reason());
    }
  }

  /** Marks the node as stopped. Returns false if it already was. */
  public boolean stop(HoldfastException reason) {
    State<G> before =
        state.getAndUpdate(
            now -> now instanceof Stopped ? now : new Stopped<>(reason, groupOf(now)));
    return !(before instanceof Stopped);
  }

  /** Closes the group, if the node has joined one. */
  public void closeGroup() {
    G joined = group();
    if (joined != null) {
      closing.accept(joined);
    }
  }

  /** Returns the group, even if closed, or null if it was never opened. */
  public @Nullable G group() {
    return groupOf(Objects.requireNonNull(state.get()));
  }

  private static <G> @Nullable G groupOf(State<G> state) {
    if (state instanceof Active<G> taken) {
      return taken.group();
    }
    return state instanceof Stopped<G> givenUp ? givenUp.group() : null;
  }
}
