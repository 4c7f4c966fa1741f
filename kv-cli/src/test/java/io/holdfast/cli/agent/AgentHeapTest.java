package io.holdfast.cli.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.Holdfast;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.BucketConfig;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.internal.ChildJvm;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An agent survives a heap that is briefly full, and exits if it stays full. */
@Tag("soak")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class AgentHeapTest {
  private static final int MAX_BUCKETS = 200;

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

  @Test
  void shouldCloseUnusedViewsInsteadOfExiting() throws Exception {
    Path errors = directory.resolve("errors");
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      Process agent =
          ChildJvm.with("-Xmx40m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
              .process(Holdfast.class, "agent", "--port", "0", "--url", node.url().orElseThrow())
              .redirectError(errors.toFile())
              .start();
      try {
        String watch =
            agent.inputReader().readLine().replace("listening on ", "") + "/v1/watch/settings/";
        Eventually.until(Duration.ofSeconds(30), "the first view", () -> loads(node, watch, 0));
        int loaded = 1;
        while (loaded < MAX_BUCKETS && loads(node, watch, loaded)) {
          loaded++;
        }
        assertTrue(loaded < MAX_BUCKETS, "the heap did not fill");

        assertFalse(agent.waitFor(15, TimeUnit.SECONDS), Files.readString(errors));
        Eventually.until(Duration.ofSeconds(30), "a view", () -> loads(node, watch, 0));
      } finally {
        agent.destroyForcibly().waitFor();
      }
    }
  }

  /** Writes a large bucket, and returns whether the agent serves it. */
  private static boolean loads(HoldfastNode node, String watch, int number) throws Exception {
    String bucket = "large-" + number;
    node.store().openOrCreateBucket(BucketConfig.of(bucket)).put("key", "x".repeat(400_000));
    var request = URI.create(watch + bucket).toURL().openConnection(Proxy.NO_PROXY);
    request.setReadTimeout(6_000);
    try (var body = request.getInputStream()) {
      return body.readAllBytes().length > 0;
    } catch (IOException failed) {
      return false;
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
