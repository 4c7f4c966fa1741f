package io.holdfast.raft.internal.apply;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.state.StateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G7")
class StateCheckpointsTest {
  private final StateMachine state = new StateMachine();
  private boolean refuses;

  private void run(Runnable task) {
    if (refuses) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    task.run();
  }

  private static LeaseTime checkpoint(int number) {
    return new LeaseTime(StateCheckpoints.INTERVAL.toNanos() * number);
  }

  @Test
  void shouldHashTheNextCheckpointAfterHashingFails() {
    var checkpoints = new StateCheckpoints(this::run);
    refuses = true;
    checkpoints.applied(checkpoint(0), checkpoint(1), state::capture);
    assertTrue(checkpoints.newest().isEmpty());

    refuses = false;
    checkpoints.applied(checkpoint(1), checkpoint(2), state::capture);

    assertTrue(checkpoints.newest().isPresent());
  }
}
