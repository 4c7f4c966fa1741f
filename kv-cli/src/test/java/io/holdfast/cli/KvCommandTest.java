package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.WatchOptions;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.simulation.support.NatsServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The {@code kv} commands: what they print and how they exit. */
@Timeout(60)
@Tag("extended")
class KvCommandTest {
  private CommandsOnAServer kv;

  @BeforeEach
  void start() {
    kv = new CommandsOnAServer("kv");
  }

  @AfterEach
  void stop() {
    kv.close();
  }

  @Test
  void shouldPrintRevisionsAndValues() {
    assertEquals("bucket b is ready\n", done("add", "b", "--history", "5"));
    assertEquals("1\n", done("put", "b", "greeting", "hello"));
    assertEquals("hello\n", done("get", "b", "greeting"));
    assertEquals("2\n", done("update", "b", "greeting", "hi", "1"));
    assertEquals("hello\n", done("get", "b", "greeting", "--revision", "1"));
    assertEquals("3\n", done("create", "b", "other", "x"));
    assertEquals("greeting\nother\n", done("ls", "b"));
    assertEquals("4\n", done("del", "b", "other"));
    assertEquals("greeting\n", done("ls", "b"));
    assertEquals("5\n", done("purge", "b", "greeting", "--revision", "2"));
    assertEquals(1, done("history", "b", "greeting").lines().count());
  }

  @Test
  void shouldStoreAValueThatBeginsWithAnAtSignAsTyped() {
    done("add", "b");
    for (String value : new String[] {"@@x7Kq", "@pom.xml", "@src"}) {
      done("put", "b", "k", value);

      assertEquals(value, done("get", "b", "k", "--raw"));
    }
  }

  @Test
  void shouldCountAndCompactDeletedKeys() {
    done("add", "b", "--history", "5");
    done("del", "b", "again");
    done("put", "b", "again", "v");
    done("put", "b", "deleted", "v");
    done("del", "b", "deleted");
    done("del", "b", "deleted");
    done("purge", "b", "purged");
    assertTrue(done("info", "b", "--json").contains("\"deleted_keys\":2,"), kv.printed());

    assertTrue(done("compact", "b").startsWith("removed 0 markers"), kv.printed());
    assertTrue(done("compact", "b", "--older-than", "0s", "--json").contains("markers_removed"));

    assertTrue(done("info", "b").contains("deleted keys   0\n"), kv.printed());
    assertTrue(kv.printed().contains("\nkeys           1\n"), kv.printed());
  }

  @Test
  void shouldPrintOnlyTheValueInRawMode() {
    done("add", "b");
    done("put", "b", "k", "v");
    done("put", "b", "empty", "");

    assertEquals("v", done("get", "b", "k", "--raw"));
    assertEquals("", done("get", "b", "empty", "--raw"));
  }

  /** As in NATS, so that watchers are notified. */
  @Test
  void shouldWriteADeleteMarkerEvenIfTheKeyIsMissing() {
    done("add", "b");

    assertEquals("1\n", done("del", "b", "never"));
    assertEquals("2\n", done("purge", "b", "never"));
    refused(ExitCode.REFUSED, "never", "del", "b", "never", "--revision", "7");
  }

  @Test
  void shouldReportThatAKeyHasNoHistory() {
    done("add", "b");

    refused(ExitCode.REFUSED, "no history for key 'k' in bucket 'b'", "history", "b", "k");
  }

  @Test
  void shouldReportAMissingBucketConsistentlyAcrossCommands() {
    String said =
        "bucket 'b' does not exist: create it with 'holdfast kv add b --history 20',"
            + " which keeps 20 values per key\n";
    refused(ExitCode.REFUSED, said, "put", "b", "k", "v");
    refused(ExitCode.REFUSED, said, "get", "b", "k");
    refused(ExitCode.REFUSED, said, "ls", "b");
    refused(ExitCode.REFUSED, said, "history", "b", "k");
    refused(ExitCode.REFUSED, said, "watch", "b");
    refused(ExitCode.REFUSED, said, "edit", "b", "--history", "2");
    refused(ExitCode.REFUSED, "bucket 'b' does not exist\n", "rm", "b");
  }

  @Test
  void shouldExplainThatAValueIsTooLargeOrABucketIsFull() {
    done("add", "small", "--max-value", "10");
    done("add", "full", "--max-bytes", "20");
    done("put", "full", "a", "1234567890");

    refused(
        ExitCode.REFUSED,
        "take 11 bytes, the bucket allows 10",
        "put",
        "small",
        "k",
        "12345678901");
    refused(
        ExitCode.REFUSED,
        "would use 22 bytes with 'b', but its limit is 20",
        "put",
        "full",
        "b",
        "1234567890");
  }

  @Test
  void shouldPrintJsonForScripts() {
    done("add", "b");
    done("put", "b", "k", "v");

    assertTrue(done("get", "b", "k", "--json").contains("\"revision\":1"));
    assertTrue(done("ls", "--json").contains("\"bucket\":\"b\""));
    assertEquals("{\"key\":\"k\"}\n", done("ls", "b", "--json"));
  }

  @Test
  void shouldPrintTheResultOfEachWriteAsJson() {
    done("add", "b", "--json");
    assertEquals(
        Map.of("bucket", "b", "key", "k", "revision", 1),
        json(done("put", "b", "k", "v", "--json")));
    assertEquals(2, json(done("update", "b", "k", "w", "1", "--json")).get("revision"));
    assertEquals(3, json(done("create", "b", "l", "v", "--json")).get("revision"));
    assertEquals(4, json(done("del", "b", "k", "--json")).get("revision"));
    assertEquals(5, json(done("purge", "b", "k", "--json")).get("revision"));
    assertEquals(Map.of("bucket", "b", "removed", true), json(done("rm", "b", "--json")));
  }

  @Test
  void shouldNameEverySettingInWhichABucketDiffers() {
    done("add", "b", "--ttl", "1h", "--description", "first");
    done("add", "b", "--ttl", "1h", "--description", "first");

    refused(
        ExitCode.REFUSED,
        "bucket 'b' already exists with different settings: history is 1, not 5; ttl is"
            + " 1h, not none; max-bytes is none, not 4096; description is 'first', not ''",
        "add",
        "b",
        "--history",
        "5",
        "--max-bytes",
        "4096");
  }

  @Test
  void shouldEditOnlyTheSpecifiedBucketSettings() {
    done("add", "b", "--history", "3", "--max-value", "64K", "--description", "mine");
    done("put", "b", "k", "1");
    done("put", "b", "k", "2");

    assertEquals(
        "bucket b: history changed from 3 to 1; max-value changed from 65536 to none\n",
        done("edit", "b", "--history", "1", "--max-value", "none"));

    assertEquals(1, done("history", "b", "k").lines().count());
    done("add", "b", "--description", "mine");
    assertEquals("bucket b is unchanged\n", done("edit", "b", "--history", "1"));
    assertEquals(2, json(done("edit", "b", "--ttl", "1h", "--json")).get("last_revision"));
  }

  /** NATS ADR-43, as the help of {@code --ttl} says. */
  @Test
  void shouldReturnThePreviousValueWhenTheLatestExpires() throws Exception {
    done("add", "b", "--history", "2");
    done("put", "b", "k", "old");
    done("put", "b", "k", "new", "--ttl", "1ms");
    String found = done("get", "b", "k");
    while (!found.equals("old\n")) { // The bound is the test's own time-out.
      found = done("get", "b", "k");
    }

    assertEquals(ExitCode.DONE, Holdfast.run("help", "kv", "put"));
    assertTrue(
        said().replaceAll("\\s+", " ").contains("the previous value then reappears"), this::said);
  }

  @Test
  void shouldStartAWatchWithTheLatestEntries() {
    done("add", "b");
    done("put", "b", "a", "1");
    done("put", "b", "b", "2");

    List<String> lines = done("watch", "b", "--count", "2").lines().toList();
    assertTrue(lines.get(0).endsWith("a = 1"), lines::toString);
    assertTrue(lines.get(1).endsWith("b = 2"), lines::toString);
  }

  @Test
  void shouldExitWithCode1WhenTheStoreRejectsARequest() {
    done("add", "b");
    done("put", "b", "k", "v");

    refused(ExitCode.REFUSED, "missing", "get", "b", "missing");
    refused(ExitCode.REFUSED, "nowhere", "get", "nowhere", "k");
    refused(ExitCode.REFUSED, "k", "create", "b", "k", "again");
    refused(ExitCode.REFUSED, "expected 7", "update", "b", "k", "w", "7");
    refused(ExitCode.REFUSED, "nowhere", "rm", "nowhere");
  }

  @Test
  void shouldExitWithCode2WhenTheCommandLineIsInvalid() {
    done("add", "b");

    refused(ExitCode.USAGE, "two..dots", "put", "b", "two..dots", "v");
    refused(ExitCode.USAGE, "no blanks", "add", "no blanks");
    refused(ExitCode.USAGE, "soon", "put", "b", "k", "v", "--ttl", "soon");
    refused(ExitCode.USAGE, "got 999999999 d", "add", "c", "--ttl", "999999999d");
    refused(ExitCode.USAGE, "0 s", "put", "b", "k", "v", "--ttl", "0s");
    refused(ExitCode.USAGE, "choose one", "watch", "b", "--updates", "--history");
    refused(ExitCode.USAGE, "choose one", "watch", "b", "--updates", "--from", "3");
    refused(ExitCode.USAGE, "--from must be 1 or later", "watch", "b", "--from", "0");
    refused(ExitCode.USAGE, "--count must be at least 1", "watch", "b", "--count", "0");
    refused(ExitCode.USAGE, "--timeout must be 1ms to 1m, got 0s", "ls", "--timeout", "0s");
    refused(ExitCode.USAGE, "--timeout must be 1ms to 1m, got 61s", "ls", "--timeout", "61s");
    assertEquals(ExitCode.USAGE, Holdfast.run("kv", "frobnicate"));
  }

  @Test
  void shouldRemoveABucketWithEverythingInIt() {
    done("add", "b");
    done("put", "b", "k", "v");
    done("rm", "b");

    assertEquals("", done("ls"));
  }

  private static Map<String, Object> json(String line) {
    try {
      return JSON.std.mapFrom(line);
    } catch (IOException e) {
      throw new AssertionError(line, e);
    }
  }

  private String said() {
    return kv.printed();
  }

  private String done(String... arguments) {
    return kv.done(arguments);
  }

  private void refused(int expected, String named, String... arguments) {
    kv.refused(expected, named, arguments);
  }

  @Test
  @Tag("extended")
  @Timeout(50)
  void shouldDescribeABucketWhoseKeysCannotBeListed(@TempDir Path folder) throws Exception {

    Path file =
        Files.writeString(
            folder.resolve("nats.conf"),
            """
            jetstream { store_dir: "%s" }
            accounts { A { jetstream: {max_consumers: 1}, users: [{user: app, password: p}] } }
            no_auth_user: app
            """
                .formatted(folder));
    try (var nats = NatsServerProcess.startByFileOrSkip(file);
        var store = RemoteStore.connect(RemoteOptions.to(nats.url()).build())) {
      var bucket = store.createBucket(BucketConfig.of("b"));
      bucket.put("k", "v");
      var watching = new CountDownLatch(1);
      var onlyConsumer = bucket.watch(WatchOptions.all(), entry -> watching.countDown());
      try (onlyConsumer) {
        watching.await();

        int status = Holdfast.run("kv", "info", "b", "--url", nats.url(), "--timeout", "1m");

        assertEquals(ExitCode.DONE, status, kv.errors());
        assertFalse(kv.printed().contains("deleted"), kv.printed());
      }
    }
  }

  @Test
  void shouldCopyABucketButRejectANonEmptyDestination() {
    done("add", "b");
    done("put", "b", "k", "1");
    done("put", "b", "k", "2");

    assertEquals(
        "{\"bucket\":\"c\",\"entries\":1,\"last_revision\":2,\"revisions_kept\":true}",
        done("copy", "b", "c", "--to", kv.url(), "--json").strip());
    assertFalse(kv.errors().contains("fencing"), kv.errors());
    refused(ExitCode.REFUSED, "has been written to", "copy", "b", "c", "--to", kv.url());
  }

  @Test
  void shouldWarnThatFencingTokensDoNotCarryOverToACopiedBucket() throws Exception {
    try (var locks = Locks.on(kv.store())) {
      locks.mutex("a").tryAcquire().orElseThrow().close();
    }
    assertEquals(ExitCode.DONE, kv.run("copy", "locks", "moved", "--to", kv.url()));
    assertTrue(kv.errors().contains("fencing tokens do not carry over"), kv.errors());
  }
}
