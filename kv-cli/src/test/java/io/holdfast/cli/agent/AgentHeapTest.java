package io.holdfast.cli.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.Holdfast;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.internal.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An agent survives a heap that is briefly full, and exits if it stays full. */
@Tag("extended")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class AgentHeapTest {
  @TempDir Path directory;

  @Test
  void shouldExitOnlyIfTheHeapStaysFull() throws Exception {
    Path errors = directory.resolve("errors");
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      Process agent =
          ChildJvm.with("-Xmx48m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
              .process(
                  FillingAgent.class, "agent", "--port", "0", "--url", node.url().orElseThrow())
              .redirectError(errors.toFile())
              .start();
      try {
        assertTrue(agent.inputReader().readLine().startsWith("listening on"));

        fillHeap(agent, 2);
        assertFalse(agent.waitFor(12, TimeUnit.SECONDS), Files.readString(errors));

        fillHeap(agent, 120);
        assertTrue(agent.waitFor(1, TimeUnit.MINUTES), "the agent still runs");
        assertEquals(ExitCode.LOCAL_FAULT, agent.exitValue());
        assertTrue(Files.readString(errors).contains("ran out of memory: raise -Xmx"));
      } finally {
        agent.destroyForcibly().waitFor();
      }
    }
  }

  private static void fillHeap(Process agent, int seconds) throws IOException {
    agent.getOutputStream().write(seconds);
    agent.getOutputStream().flush();
  }

  /** Runs a command. Each byte on standard input fills the heap for that many seconds. */
  static final class FillingAgent {
    private static volatile Object[] ballast;

    public static void main(String[] arguments) throws Exception {
      new Thread(() -> Holdfast.main(arguments)).start();
      for (int seconds; (seconds = System.in.read()) > 0; ) {
        try {
          while (true) {
            ballast = new Object[] {ballast, new byte[100_000]};
          }
        } catch (OutOfMemoryError full) {
          Thread.sleep(seconds * 1000L);
        }
        ballast = null;
      }
    }
  }
}
