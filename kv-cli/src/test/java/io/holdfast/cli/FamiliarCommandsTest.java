package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.BucketConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands and words that users know from other tools. */
@Tag("extended")
class FamiliarCommandsTest {
  @Test
  void shouldAcceptTheSubcommandNamesOfTheNatsCli() {
    try (var kv = new CommandsOnAServer("kv")) {
      kv.done("add", "b", "--ttl", "2m");
      kv.done("put", "b", "one", "1");
      kv.done("put", "b", "two", "2");
      kv.done("delete", "b", "one");

      assertEquals("two\n", kv.done("keys", "b"));
      assertTrue(kv.done("info", "b").matches("(?s).*last revision +3\n.*\nttl +2m\n.*"));
      assertEquals(0, Holdfast.run("version"));
      assertTrue(kv.printed().contains("\nholdfast "));
    }
  }

  @Test
  void shouldListChangesAndPreviewARollback() throws InterruptedException {
    try (var config = new CommandsOnAServer("config")) {
      config.store().createBucket(BucketConfig.builder("b").history(5).build());
      config.done("set", "b", "a=1", "mail.password=x");
      config.done("set", "b", "a=2", "--unset", "mail.password");

      assertEquals(
          """
          + a = 1
          + mail.password = (hidden)
          at revision 2
          ~ a = 1 -> 2
          - mail.password = (hidden)
          at revision 4
          """,
          config.done("history", "b").replaceAll(", .*Z", ""));
      assertTrue(config.done("rollback", "b", "2", "--dry-run").startsWith("~ a = 2 -> 1"));
      assertEquals("a=2\n", config.done("get", "b"));
    }
  }

  @Test
  void shouldPrintUsageErrorsAsJson() {
    try (var kv = new CommandsOnAServer("kv")) {
      kv.refused(ExitCode.USAGE, "\"exit_code\":2}", "get", "b", "--json");
      kv.refused(ExitCode.USAGE, "\"exit_code\":2}", "del", "b", "k", "--revision", "0", "--json");
    }
  }
}
