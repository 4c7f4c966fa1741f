package io.holdfast.locks.simulation;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.Hold;
import io.holdfast.locks.HoldState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that a handle already reports that it is not held when the log removes its hold, and that
 * no two handles share a token.
 */
final class HandlesKnowTheirEnd implements SharedChecker {
  private final Violations violations;
  private final List<Hold> open = new ArrayList<>();
  private final Set<FencingToken> tokens = new HashSet<>();

  HandlesKnowTheirEnd(Violations violations) {
    this.violations = violations;
  }

  /** A client was given {@code handle}. */
  void given(Hold handle) {
    open.add(handle);
    if (!tokens.add(handle.token())) {
      violations.add("TOKEN", "token " + handle.token() + " was given twice");
    }
  }

  @Override
  public void settled(SharedTable after) {
    for (var handle : List.copyOf(open)) {
      if (after.names(handle.name(), handle.token())) {
        continue;
      }
      if (handle.held()) {
        violations.add("HELD", handle.token() + " claims to be held, but the log has ended it");
      } else if (handle.state() instanceof HoldState.Lost
          || handle.state() instanceof HoldState.Released) {
        open.remove(handle);
      }
    }
  }
}
