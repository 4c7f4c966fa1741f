package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.election.Elections;
import io.holdfast.election.Leadership;
import io.holdfast.kv.Bytes;
import io.holdfast.node.HoldfastNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The {@code elect} commands: what they run, what they print and how they exit. */
@Timeout(60)
@Tag("extended")
class ElectCommandTest {
  private final PrintStream realOut = System.out;
  private final PrintStream realErr = System.err;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private HoldfastNode node;
  private Elections elections;

  @TempDir Path directory;

  @BeforeEach
  void start() {
    node = HoldfastNode.builder().memory().listen(0).start();
    elections = Elections.on(node.store());
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void stop() {
    System.setOut(realOut);
    System.setErr(realErr);
    elections.close();
    node.close();
  }

  private int elect(String... words) {
    var line = new ArrayList<>(List.of("elect", "--url", node.url().orElseThrow()));
    line.addAll(List.of(words));
    return Holdfast.run(line.toArray(String[]::new));
  }

  /** The same, but with the server named after the subcommand. */
  private String printed(String... words) {
    var line = new ArrayList<>(List.of("elect"));
    line.addAll(List.of(words));
    line.addAll(List.of("--url", node.url().orElseThrow()));
    out.reset();
    assertEquals(ExitCode.DONE, Holdfast.run(line.toArray(String[]::new)), err::toString);
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void shouldRunACommandWhileLeadingAndExitWithItsStatus() throws Exception {
    Path said = directory.resolve("said");

    int status =
        elect(
            "work",
            "--",
            "sh",
            "-c",
            "echo $HOLDFAST_ELECTION $HOLDFAST_FENCING_TOKEN > " + said + "; exit 42");

    assertEquals(42, status, err::toString);
    assertTrue(Files.readString(said).matches("work \\d+\\.\\d+\n"), Files.readString(said));
    assertTrue(elections.election("work").leader().isEmpty());
  }

  @Test
  void shouldAcceptAnElectionNamedLikeASubcommand() {
    assertEquals(7, elect("--", "ls", "sh", "-c", "exit 7"), err::toString);
  }

  @Test
  void shouldReportACommandThatCannotBeRun() {
    assertEquals(ExitCode.USAGE, elect("work", "--", directory + "/nothing"));
    assertTrue(err.toString(StandardCharsets.UTF_8).contains("cannot run"), err::toString);
    assertFalse(err.toString(StandardCharsets.UTF_8).contains("Cannot run program"), err::toString);
  }

  @Test
  void shouldShowTheLeaderAndListElections() throws Exception {
    Leadership term = elections.election("work").campaign(Bytes.utf8("host-1:8080"));
    var waiting = elections.election("work").campaignAsync(Bytes.EMPTY);

    String line = printed("observe", "work", "--count", "1");
    assertTrue(line.contains("leads in epoch " + term.epoch()), line);
    assertTrue(line.contains("as host-1:8080"), line);
    assertEquals("no leader\n", printed("observe", "other", "--count", "1"));
    waiting.cancel(false);
    assertTrue(printed("ls").startsWith("work "), out::toString);
  }

  @Test
  void shouldForceALeaderToResign() throws Exception {
    var lost = new CountDownLatch(1);
    elections.election("work").campaign(Bytes.EMPTY).onLost(reason -> lost.countDown());

    printed("resign", "work");

    lost.await();
    int again = Holdfast.run("elect", "resign", "work", "--url", node.url().orElseThrow());
    assertEquals(ExitCode.REFUSED, again);
    assertTrue(err.toString(StandardCharsets.UTF_8).contains("nobody leads"), err::toString);
  }
}
