package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.util.function.LongConsumer;

/**
 * Reads a started node's commit and applied indexes. JRaft's own accessors take the node's lock,
 * which a disk call can hold, and its commit index is only the one that is being applied.
 * Thread-safe.
 */
record NodeIndexes(BallotBox ballots, FSMCaller machine) {
  private static final VarHandle COMMITTED = committedField();

  private static VarHandle committedField() {
    try {
      return MethodHandles.privateLookupIn(BallotBox.class, MethodHandles.lookup())
          .findVarHandle(BallotBox.class, "lastCommittedIndex", long.class);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("unsupported version of jraft-core: no commit index", e);
    }
  }

  static NodeIndexes of(Node node) {
    return new NodeIndexes(
        (BallotBox) field(node, "ballotBox"), (FSMCaller) field(node, "fsmCaller"));
  }

  private static Object field(Node node, String name) {
    try {
      Field field = NodeImpl.class.getDeclaredField(name);
      field.setAccessible(true);
      return field.get(node);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("unsupported version of jraft-core: no field " + name, e);
    }
  }

  /**
   * Bypasses the ballot box's lock, for which an event loop would wait while its holder is
   * preempted. JRaft sets the index before it applies or acknowledges the entries.
   */
  long committed() {
    return (long) COMMITTED.getVolatile(ballots);
  }

  long applied() {
    return machine.getLastAppliedIndex();
  }

  /** Reports the applied index now, and then on the apply thread after each batch of entries. */
  void onApplied(LongConsumer listener) {
    machine.addLastAppliedLogIndexListener(listener::accept);
    listener.accept(machine.getLastAppliedIndex());
  }
}
