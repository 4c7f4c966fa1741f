package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.node.HoldfastNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Runs a group of commands in this process against their own server, and captures their output.
 * Only one instance may exist at a time, because it replaces standard output.
 */
public final class CommandsOnAServer implements AutoCloseable {
  /** Matches text that is not meant for users, such as the name of a constant. */
  private static final Pattern CODE_WORD = Pattern.compile("[A-Z]+_[A-Z]+");

  private final String group;
  private final PrintStream realOut = System.out;
  private final PrintStream realErr = System.err;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final HoldfastNode node;
  private final String login;

  /** Runs the commands of {@code group}, such as {@code kv}. */
  public CommandsOnAServer(String group) {
    this(group, HoldfastNode.builder().memory().listen(0).http(0).start(), "");
  }

  /** Takes over {@code node}, and logs in with {@code login}, such as {@code user:password@}. */
  public CommandsOnAServer(String group, HoldfastNode node, String login) {
    this.node = node;
    this.login = login;
    this.group = group;
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  /** The server. */
  public HoldfastNode node() {
    return node;
  }

  /** The server's store. */
  public KeyValueStore store() {
    return node.store();
  }

  /** Returns the server's URL. */
  public String url() {
    return node.url().orElseThrow().replace("://", "://" + login);
  }

  /** Returns the exit code, and keeps the output for {@link #printed}. */
  public int run(String... arguments) {
    out.reset();
    err.reset();
    var line = new ArrayList<>(List.of(group));
    line.addAll(List.of(arguments));
    line.addAll(2, List.of("--url", url()));
    return Holdfast.run(line.toArray(String[]::new));
  }

  /** What the last command printed on standard output. */
  public String printed() {
    return out.toString(StandardCharsets.UTF_8);
  }

  /** Runs a command that has to work, and returns what it prints. */
  public String done(String... arguments) {
    int status = run(arguments);
    assertEquals(ExitCode.DONE, status, () -> err.toString(StandardCharsets.UTF_8));
    return printed();
  }

  /** Runs a command that must exit with {@code expected} and print {@code named}. */
  public void refused(int expected, String named, String... arguments) {
    int status = run(arguments);
    String said = err.toString(StandardCharsets.UTF_8);
    assertEquals(expected, status, said);
    assertTrue(said.contains(named), said);
    assertFalse(CODE_WORD.matcher(said).find(), said);
  }

  @Override
  public void close() {
    System.setOut(realOut);
    System.setErr(realErr);
    node.close();
  }

  /** Returns what the last command wrote to standard error. */
  public String errors() {
    return err.toString(StandardCharsets.UTF_8);
  }
}
