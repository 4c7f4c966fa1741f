package io.holdfast.cli.drill;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs commands, some of which are killed, and follows what they and the servers print. */
final class Operator {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final Pattern TOKEN = Pattern.compile("hfjoin\\S+");

  private final List<DrillNode> nodes;
  private final Random random;
  private final Path output;

  record Result(int code, String text) {
    String token() {
      var found = TOKEN.matcher(text);
      assertTrue(found.find(), text);
      return found.group();
    }
  }

  Operator(List<DrillNode> nodes, Random random, Path folder) {
    this.nodes = nodes;
    this.random = random;
    this.output = folder.resolve("command.log");
  }

  /** Returns the option that names all nodes. */
  String urls() {
    return nodes.stream().map(DrillNode::url).collect(Collectors.joining(",", " --url ", ""));
  }

  /**
   * May kill a first attempt, and then repeats the command until it succeeds or prints one of
   * {@code accepted}.
   */
  Result run(String command, String... accepted) throws Exception {
    if (random.nextBoolean()) {
      var _ = attempt(command, Duration.ofMillis(300 + random.nextInt(1_500)));
    }
    long end = System.nanoTime() + LONG.toNanos();
    while (true) {
      Result result = attempt(command, LONG);
      if (result.code() == ExitCode.DONE || Stream.of(accepted).anyMatch(result.text()::contains)) {
        return result;
      }
      boolean temporary =
          result.code() == ExitCode.UNREACHABLE || result.code() == ExitCode.INDETERMINATE;
      assertTrue(temporary && System.nanoTime() - end < 0, command + ": " + result);
    }
  }

  private Result attempt(String command, Duration limit) throws Exception {
    Process process =
        new ProcessBuilder(ServerProcess.command(command.split(" ", -1)))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
    } finally {
      process.destroyForcibly().waitFor();
    }
    return new Result(process.exitValue(), Files.readString(output));
  }

  /** Returns the token of the printed command. */
  String heal(DrillNode node) throws Exception {
    return run("cluster heal " + node.name + urls()).token();
  }

  /** Starts the nodes that have been stopped or killed. */
  void startStopped() throws IOException {
    for (DrillNode node : nodes) {
      if (!node.isRunning() && node.refusal().isEmpty()) {
        node.start();
      }
    }
  }

  /** Follows the advice of each node that exits, until all form one healthy cluster. */
  void settle() throws Exception {
    Eventually.until(
        LONG,
        "a healthy cluster; see " + output,
        () -> {
          startStopped();
          boolean listening = true;
          for (DrillNode node : nodes) {
            Optional<String> refusal = node.refusal();
            if (refusal.isPresent()) {
              follow(node, refusal.get());
            }
            listening &= node.isListening();
          }
          if (!listening) {
            Eventually.pass(Duration.ofMillis(100));
          }
          return listening && isHealthy();
        });
  }

  private boolean isHealthy() throws Exception {
    Result check = attempt("cluster status --check" + urls(), LONG);
    return check.code() == ExitCode.DONE
        && nodes.stream().allMatch(node -> check.text().contains(node.peerAddress()));
  }

  private void follow(DrillNode node, String advice) throws Exception {
    System.out.println("drill:   " + node.name + " exits: " + advice);
    if (advice.contains("move this directory aside") || advice.contains("join with an empty")) {
      node.lose();
    } else {
      assertTrue(advice.contains("cluster heal"), "no advice to follow: " + advice);
    }
    if (advice.contains("cluster heal")) {
      node.joining(heal(node));
    }
    node.start();
  }
}
