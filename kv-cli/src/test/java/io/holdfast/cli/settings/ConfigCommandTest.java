package io.holdfast.cli.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.CommandsOnAServer;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.config.ConfigView;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The {@code config} commands: what they change, what they print and how they exit. */
@Timeout(60)
@Tag("extended")
class ConfigCommandTest {
  @TempDir Path directory;
  private CommandsOnAServer config;

  @BeforeEach
  void start() throws InterruptedException {
    config = new CommandsOnAServer("config");
    config.store().createBucket(BucketConfig.builder("app").history(10).build());
  }

  @AfterEach
  void stop() {
    config.close();
  }

  private String file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  @Test
  void shouldImportAFileAsOneChangeAndSkipUnchangedValues() throws Exception {
    String yaml = file("app.yaml", "mail:\n  host: a\n  port: 25\n");

    assertEquals(
        "+ mail.host = a\n+ mail.port = 25\nat revision 2\n", config.done("import", "app", yaml));
    assertEquals("no changes\n", config.done("import", "app", yaml));
    assertEquals("mail.host=a\nmail.port=25\n", config.done("get", "app"));
    assertEquals("mail:\n  port: 25\n", config.done("get", "app", "*.port", "--format", "yaml"));
  }

  @Test
  void shouldDeleteKeysMissingFromTheFileOnlyUnderItsPrefix() throws Exception {
    config.done("set", "app", "mail.host=a", "mail.old=b", "mailer=c");
    String json = file("mail.json", "{\"host\": \"a\", \"port\": 25}");

    String shown = config.done("import", "app", json, "--under", "mail", "--replace", "--dry-run");

    assertEquals("- mail.old = b\n+ mail.port = 25\nat revision 3\n", shown);
    assertEquals("mail.host=a\nmail.old=b\nmailer=c\n", config.done("get", "app"));
    config.done("import", "app", json, "--under", "mail", "--replace");
    assertEquals("mail.host=a\nmail.port=25\nmailer=c\n", config.done("get", "app"));
  }

  @Test
  void shouldRefuseAWriteThatAStoredKeyWouldHide() throws Exception {
    config.done("set", "app", "my-mail.port=25");
    String yaml = file("mail.yaml", "port: 587");

    for (String[] command :
        new String[][] {
          {"import", "app", yaml, "--under", "myMail", "--dry-run"},
          {"import", "app", yaml, "--under", "myMail", "--replace"},
          {"set", "app", "myMail.port=587"},
          {"stage", "app", "myMail.port=465"}
        }) {
      config.refused(2, "my-mail.port", command);
    }

    assertEquals("my-mail.port=25\n", config.done("get", "app"));
    config.done("set", "app", "myMail.port=1", "--unset", "my-mail.port");
    assertEquals("", config.errors());
  }

  @Test
  void shouldPrintOnlyTheErrorOfAFailedWrite() {
    config.done("set", "app", "hosts=a");
    config.done("stage", "app", "port=1");

    assertEquals(1, config.run("stage", "app", "hosts=b", "--json"));

    assertTrue(config.errors().startsWith("{"), config.errors());
  }

  @Test
  void shouldShowAndUndoAChange() {
    config.done("set", "app", "a=1", "b=x=y");

    assertEquals(
        "~ a = 1 -> 2\n- b = x=y\n+ c = \nat revision 5\n",
        config.done("set", "app", "a=2", "c=", "--unset", "b"));
    assertEquals(
        "~ a = 1 -> 2\n- b = x=y\n+ c = \nat revision 5\n", config.done("diff", "app", "2"));
    assertEquals("~ a = 2 -> 1\nat revision 6\n", config.done("rollback", "app", "2", "a"));
    assertEquals("a=1\nb=x\\=y\n", config.done("get", "app", "--at", "2"));
    assertEquals("a=1\nc=\n", config.done("get", "app"));

    String whole = "use 5 to include it or 2 to exclude it";
    config.refused(ExitCode.USAGE, whole, "rollback", "app", "4");
    config.refused(ExitCode.USAGE, whole, "diff", "app", "2", "3");
    config.refused(ExitCode.USAGE, whole, "get", "app", "--at", "3");
  }

  @Test
  void shouldHideSecretsInDiffsUnlessRequested() {
    assertEquals(
        "+ db.password = (hidden)\n+ token.lifetime = 5s\nat revision 2\n",
        config.done("set", "app", "db.password=s3cret", "token.lifetime=5s"));
    assertTrue(config.done("diff", "app", "0", "--show-secrets").contains("s3cret"));
    assertTrue(config.done("get", "app").contains("s3cret"));
  }

  @Test
  void shouldShowTheRevisionAndRejectedValuesOfEachInstance() throws Exception {
    config.done("set", "app", "port=25");
    assertEquals("revision 1: 0 of 0 instances up to date\n", config.done("status", "app"));

    try (var view = ConfigView.on(config.store(), "app", options -> options.instance("web-1"))) {
      view.value("port", 1);
      config.done("set", "app", "port=many");

      shows("revision 2: 0 of 1 instances up to date, 1 rejects a value\n");
      shows("web-1                            revision 2, rejects a value\n");
      shows("  rejects revision 2: 'port' is 'many' and must be a whole number from ");
      String json = config.done("status", "app", "--json");
      assertTrue(json.contains("\"refusals\":{\"port\":{"), json);
    }
    config.refused(ExitCode.REFUSED, "does not exist", "status", "nowhere");
  }

  @Test
  void shouldUnlistAnInstanceImmediatelyWhenItsViewAndStoreClose() throws Exception {
    try (var store = RemoteStore.connect(RemoteOptions.to(config.url()).build());
        var view = ConfigView.on(store, "app", options -> options.instance("web-1"))) {
      view.ready(Duration.ofSeconds(20));
      shows("web-1");
    }

    assertEquals("revision 0: 0 of 0 instances up to date\n", config.done("status", "app"));
  }

  @Test
  void shouldStageAChangeForSomeInstancesThenPromoteOrDropIt() throws Exception {
    config.done("set", "app", "port=25", "db.password=old");
    try (var view =
        ConfigView.on(
            config.store(), "app", options -> options.instance("web-1", Map.of("zone", "eu")))) {
      view.ready(Duration.ofSeconds(20));

      String[] stage = {"stage", "app", "port=587", "db.password=new", "--label", "zone=eu"};
      assertEquals(
          "~ db.password = (hidden) -> (hidden)\n~ port = 25 -> 587\nstaged at revision 3"
              + " for 100 % zone=eu: apply it everywhere with 'holdfast config promote app', or"
              + " discard it with 'holdfast config drop app'\n",
          config.done(stage));
      Eventually.until(
          Duration.ofSeconds(20), "it", () -> view.get("port").equals(Optional.of("587")));
      assertEquals("db.password=old\nport=25\n", config.done("get", "app"));
      shows("staged at revision 3 for 100 % zone=eu: db.password, port\n");
      shows("web-1                            revision 3, current, sees the staged change\n");

      config.refused(ExitCode.REFUSED, "promote or drop it first", stage);
      config.done("stage", "app", "--percent", "0");
      shows("staged at revision 3 for 0 % zone=eu: db.password, port\n");
      Eventually.until(
          Duration.ofSeconds(20), "not it", () -> view.get("port").equals(Optional.of("25")));
    }
    assertEquals(
        "~ db.password = (hidden) -> (hidden)\n~ port = 25 -> 587\nat revision 7\n",
        config.done("promote", "app"));
    assertEquals("db.password=new\nport=587\n", config.done("get", "app"));
    config.refused(ExitCode.REFUSED, "nothing is staged", "drop", "app");
    config.done("stage", "app", "port=25");
    assertEquals("dropped port\n", config.done("drop", "app"));
  }

  @Test
  void shouldNotPromoteARejectedChangeUnlessForced() throws Exception {
    config.done("set", "app", "port=25");
    try (var view = ConfigView.on(config.store(), "app", options -> options.instance("web-1"))) {
      view.value("port", 1);
      config.done("stage", "app", "port=many");
      shows("  rejects revision 2: 'port' is 'many'");

      config.refused(ExitCode.REFUSED, "web-1: 'port' is 'many'", "promote", "app");
      assertEquals("port=25\n", config.done("get", "app"));
      config.done("promote", "app", "--force");
      assertEquals("port=many\n", config.done("get", "app"));
    }
  }

  /** Instances report within seconds. */
  private void shows(String line) throws Exception {
    Eventually.until(
        Duration.ofSeconds(20), line, () -> config.done("status", "app").contains(line));
  }

  @Test
  void shouldChangeNothingOnInvalidInput() throws Exception {
    config.done("set", "app", "a=1");
    config.store().bucket("app").put("bytes", Bytes.wrap(new byte[] {(byte) 0xff}));

    config.refused(ExitCode.USAGE, "KEY=VALUE", "set", "app", "a=2", "b");
    config.refused(ExitCode.USAGE, "two..dots", "set", "app", "a=2", "two..dots=2");
    config.refused(ExitCode.USAGE, "nothing to change", "set", "app");
    config.refused(ExitCode.USAGE, "--format", "import", "app", file("x.txt", "a=2"));
    config.refused(ExitCode.USAGE, "has no settings", "import", "app", file("x.yaml", "# none\n"));
    config.refused(ExitCode.USAGE, "no such file", "import", "app", "nowhere.yaml");
    config.refused(
        ExitCode.USAGE, "use properties, yaml, json or env", "get", "app", "--format", "xml");
    config.refused(ExitCode.USAGE, "'bytes' is not text", "get", "app");
    config.refused(ExitCode.USAGE, "up to 2, got 9", "rollback", "app", "9");
    config.refused(ExitCode.REFUSED, "no key that matches 'nope'", "get", "app", "nope");
    config.refused(ExitCode.REFUSED, "does not exist", "watch", "nowhere");
    assertEquals("a=1\n", config.done("get", "app", "a"));
  }

  private String many(int count, String value) throws IOException {
    return file(
        "many.properties",
        IntStream.range(0, count)
            .mapToObj(i -> "shop.item-" + i + "=" + value + "\n")
            .collect(Collectors.joining()));
  }

  @Test
  void shouldImportTwoThousandSettingsAsOneChange() throws Exception {
    String file = many(2000, "x");
    try (var store = RemoteStore.connect(RemoteOptions.to(config.url()).build());
        var view = ConfigView.on(store.bucket("app"))) {
      view.ready(Duration.ofSeconds(20));
      var first = new CompletableFuture<Integer>();
      view.onChange(">", diff -> first.complete(diff.changes().size()));
      assertTrue(config.done("import", "app", file, "--dry-run").endsWith("at revision 0\n"));
      assertTrue(config.done("import", "app", file).endsWith("at revision 2000\n"));
      assertEquals(2000, first.get());
    }
    assertTrue(config.done("rollback", "app", "0").endsWith("at revision 4000\n"));
  }

  @Test
  void shouldRejectAnOversizedImportInADryRunToo() throws Exception {
    config.store().createBucket(BucketConfig.builder("small").maxValueBytes(4).build());
    for (String mode : List.of("--dry-run", "--dry-run=false")) {
      config.refused(
          ExitCode.USAGE, "changes 4097 settings", "import", "app", many(4097, "x"), mode);
      config.refused(
          ExitCode.REFUSED,
          "20 settings are too large",
          "import",
          "app",
          many(20, "x".repeat(50_000)),
          mode);
      config.refused(
          ExitCode.REFUSED, "'shop.item-0' has 5 bytes", "import", "small", many(1, "12345"), mode);
    }
    assertEquals(0, config.store().bucket("app").status().lastRevision());
  }

  @Test
  void shouldKeepTheFirstKeyOfAFileWithAByteOrderMark() throws Exception {
    config.done("set", "app", "shop.name=a");
    assertEquals(
        "no changes\n",
        config.done("import", "app", file("a.properties", "\uFEFFshop.name=a\r\n"), "--replace"));
  }

  @Test
  void shouldNoteThatPlaceholdersAreNotResolved() throws Exception {
    config.refused(
        ExitCode.DONE, "not resolved, in 'home'", "import", "app", file("a.yml", "home: ${HOME}"));
    assertEquals("home=${HOME}\n", config.done("get", "app"));
  }

  @Test
  void shouldWarnThatQuotesInAPropertiesFileArePartOfTheValue() throws Exception {
    config.refused(
        ExitCode.DONE,
        "quotes are part of the value, in 'a'",
        "import",
        "app",
        file("a.properties", "a=\"b\""));
  }

  @ParameterizedTest
  @CsvSource({
    "db.url, postgres://app:s3cret@db/orders",
    "db.url, jdbc:mysql://db/orders?password=s3cret",
    "jwt.signing-key, s3cret",
    "secrets.stripe, s3cret"
  })
  void shouldHideSecretsInImportsAndStagedChanges(String key, String value, @TempDir Path folder)
      throws Exception {
    String file = Files.writeString(folder.resolve("a.properties"), key + "=" + value).toString();
    assertTrue(config.done("import", "app", file, "--dry-run", "--show-secrets").contains(value));
    assertEquals("+ " + key + " = (hidden)\nat revision 1\n", config.done("import", "app", file));
    assertEquals(
        "{\"revision\":2,\"changes\":[{\"key\":\""
            + key
            + "\",\"before\":\"(hidden)\",\"after\":\"(hidden)\"}]}\n",
        config.done("stage", "app", key + "=other", "--json"));
  }
}
