package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Notices a JRaft upgrade after which {@link JRaftExecutor} would silently run nothing inline. */
class JRaftExecutorTest {
  @Test
  void shouldKnowTheNameOfTheAppendingThread() throws IOException {
    try (var classFile = NodeImpl.class.getResourceAsStream("NodeImpl.class")) {
      String constants = new String(classFile.readAllBytes(), StandardCharsets.ISO_8859_1);

      assertTrue(
          constants.contains(JRaftExecutor.APPENDING_THREAD),
          "JRaft has renamed the thread that appends entries; update APPENDING_THREAD");
    }
  }

  @Test
  void shouldKnowTheClassThatWakesReplicators() {
    assertTrue(
        Arrays.stream(LogManagerImpl.class.getDeclaredMethods())
            .anyMatch(method -> method.getName().startsWith("lambda$wakeupAllWaiter$")),
        "JRaft has moved the task that wakes a replicator; update wakesReplicator");
  }
}
