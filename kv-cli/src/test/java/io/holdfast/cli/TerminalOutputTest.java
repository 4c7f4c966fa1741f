package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.internal.ChildJvm;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Stored text cannot control the terminal of a person who reads it. */
@Timeout(60)
@Tag("extended")
class TerminalOutputTest {
  private static final String CONTROLS = "\u001b]0;T\u0007\u009b\u202e";
  private static final Pattern CONTROL = Pattern.compile("[\u001b\u0007\u009b\u202e]");
  private static final String END = "end of command";
  private static final List<String> COMMANDS =
      List.of(
          "config get app",
          "config get app --format=yaml",
          "config get app --format=json",
          "config get app --format=env plain",
          "config get app --json",
          "config history app",
          "kv ls app",
          "kv ls app --json",
          "kv get app plain",
          "kv get app plain --json",
          "kv history app plain");

  /** Runs all commands in one process, because the terminal is an environment variable. */
  public static void main(String[] arguments) {
    for (String command : COMMANDS) {
      var words = new ArrayList<>(List.of(command.split(" ", -1)));
      words.add("--url=" + arguments[0]);
      int code = Holdfast.run(words.toArray(String[]::new));
      System.out.println("exit " + code + " " + END);
    }
    System.exit(0);
  }

  @Test
  void shouldEscapeStoredKeysAndValues() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      var bucket = node.store().createBucket(BucketConfig.builder("app").history(5).build());
      bucket.put("plain", CONTROLS);
      bucket.put("key\u009b\u202e", "value");
      var builder =
          ChildJvm.with("-XX:TieredStopAtLevel=1", "-Dfile.encoding=UTF-8")
              .process(TerminalOutputTest.class, node.url().orElseThrow());
      builder.environment().put("HOLDFAST_TERMINAL", "1");

      Process process = builder.redirectErrorStream(true).start();
      String[] outputs = new String(process.getInputStream().readAllBytes(), UTF_8).split(END, -1);

      assertEquals(COMMANDS.size() + 1, outputs.length);
      for (int i = 0; i < COMMANDS.size(); i++) {
        String where = COMMANDS.get(i) + ": " + outputs[i];
        assertTrue(outputs[i].endsWith("exit 0 "), where);
        assertFalse(CONTROL.matcher(outputs[i]).find(), where);
      }
    }
  }
}
