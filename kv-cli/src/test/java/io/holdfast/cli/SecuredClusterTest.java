package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.config.ConfigView;
import io.holdfast.config.Fleet;
import io.holdfast.config.internal.text.PropertiesText;
import io.holdfast.election.Elections;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.testkit.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Covers {@code cluster init}, {@code server --check} and the reports of missing rights. */
@Timeout(60)
@Tag("extended")
class SecuredClusterTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final PrintStream realOut = System.out;
  private final PrintStream realErr = System.err;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @TempDir Path directory;

  @BeforeEach
  void capture() {
    System.setOut(new PrintStream(output, true, UTF_8));
    System.setErr(System.out);
  }

  @AfterEach
  void restore() {
    System.setOut(realOut);
    System.setErr(realErr);
  }

  @Test
  void shouldGenerateValidOwnerOnlyClusterFilesAndNeverOverwriteThem() throws IOException {
    String printed = run(0, "cluster init --dir DIR");
    String key = Files.readString(directory.resolve("ca.key"));
    assertFalse(printed.contains(password()), printed);
    assertFalse(Files.readString(directory.resolve("n1/users.conf")).contains(password()));
    assertEquals(
        PosixFilePermissions.fromString("rw-------"),
        Files.getPosixFilePermissions(directory.resolve("n2/node.key")));

    assertTrue(run(1, "cluster init --dir DIR --kubernetes shop").contains("never replaced"));
    assertEquals(key, Files.readString(directory.resolve("ca.key")));

    assertEquals("the configuration is valid\n", run(0, "server --check -c DIR/n1/holdfast.conf"));
    assertFalse(Files.exists(directory.resolve("n1/data")));
    replace("n1/node.pem", "n2/node.pem");
    assertTrue(run(2, "server --check -c DIR/n1/holdfast.conf").contains("does not match"));
    replace("n1/node.key", "n2/node.key");
    assertTrue(run(2, "server --check -c DIR/n1/holdfast.conf").contains("DNS name 'n1'"));
  }

  @Test
  void shouldRejectBadArgumentsBeforeWriting() {
    for (String arguments :
        "kv_1|kv:0|10.0.0.256|0.0.0.0|[1:]|kv:5000 kv:7000|n2 n1|--app admin|--kubernetes a kv1"
            .split("\\|", -1)) {
      run(2, "cluster init --dir DIR/new " + arguments);
    }
    assertFalse(Files.exists(directory.resolve("new")));
  }

  @Test
  void shouldPermitTheGeneratedUserToUseLocksElectionsGroupsJobsAndConfig() throws Exception {
    run(0, "cluster init --dir DIR --app orders 127.0.0.1");
    Files.move(directory.resolve("orders.properties"), directory.resolve("app.properties"));
    String users = Files.readString(directory.resolve("n1/users.conf"));
    assertEquals(
        10,
        Pattern.compile("`([\\w-]+: (manage|write))`")
            .matcher(Files.readString(Path.of("../docs/operations/security.md")))
            .results()
            .filter(right -> users.contains(right.group(1)))
            .count());

    try (var node = start("n1/users.conf");
        var store =
            RemoteStore.connect(
                RemoteOptions.to(node.url().orElseThrow()).user("orders", password()).build());
        var locks = Locks.on(store);
        var elections = Elections.on(store);
        var leases = Leases.on(store);
        var jobs = Jobs.on(store)) {
      leases.group("web").join(Bytes.utf8("web-1"));
      assertEquals(1, leases.group("web").members().size());
      assertTrue(locks.mutex("m").tryAcquire().isPresent());
      assertTrue(elections.election("e").campaign(Bytes.utf8(""), LONG).isPresent());
      var ran = new CountDownLatch(1);
      jobs.start(Job.every("j", Duration.ofSeconds(1), run -> ran.countDown()));
      ran.await();
      node.store().createBucket(BucketConfig.of("settings"));
      try (var view = ConfigView.on(store, "settings", options -> options.instance("web-1"))) {
        view.ready(LONG);
        Eventually.until(
            LONG, "a report", () -> !Fleet.of(store, "settings").instances().isEmpty());
      }
    }
  }

  @Test
  void shouldInspectOnlyTheApplicationUsersBucketsInStatusAndJobCommands() throws Exception {
    run(0, "cluster init --dir DIR 127.0.0.1");
    Files.writeString(directory.resolve("password"), password());
    try (var node = start("n1/users.conf")) {
      String login = " -s " + node.url().orElseThrow() + " --user app --password-file DIR/password";
      assertTrue(run(0, "status" + login).contains("no problems in the parts"));

      try (var jobs = Jobs.on(node.store(), (LocksOptions options) -> options.bucket("jobs-app"))) {
        var ran = new CountDownLatch(1);
        jobs.start(Job.every("report", Duration.ofSeconds(1), run -> ran.countDown()));
        ran.await();
      }
      node.store().createBucket(BucketConfig.of("settings"));

      assertTrue(run(0, "job ls" + login).contains("report"));
      String printed = run(ExitCode.REFUSED, "status" + login);
      assertTrue(printed.contains("(bucket jobs-app)"), printed);
      assertTrue(printed.contains("other than jobs-app, settings"), printed);
    }
  }

  @Test
  void shouldSearchExactlyTheLockBucketsThatAUserMayRead() throws Exception {
    Files.writeString(directory.resolve("password"), "pw");
    Files.writeString(
        directory.resolve("users.conf"),
        """
        authorization { users [
          {user: team, password: pw, buckets {shop: read}}
          {user: oncall, password: pw, buckets {"*": read}}
          {user: denied, password: pw, buckets {"*": read}, permissions {publish {deny: "$JS.API.DIRECT.GET.KV_payroll.>"}}}
          {user: monitor, password: pw, monitor: true}
          {user: lister, password: pw, buckets {"*": manage}, permissions {publish {deny: "$JS.API.DIRECT.GET.>"}}}
        ] }
        """);
    try (var node = start("users.conf");
        var shop = Locks.on(node.store(), options -> options.bucket("shop").owner("seller"));
        var payroll = Locks.on(node.store(), options -> options.bucket("payroll").owner("clerk"));
        var _ = shop.mutex("m").acquire(LONG);
        var _ = payroll.mutex("m").acquire(LONG)) {
      String login = " -s " + node.url().orElseThrow() + " --password-file DIR/password --user ";
      for (String command : List.of("lock why m", "lock ls")) {
        String all = run(0, command + login + "oncall");
        assertTrue(all.contains("bucket shop") && all.contains("bucket payroll"), all);
        for (String user : List.of("team", "denied")) {
          String own = run(0, command + login + user);
          assertTrue(own.contains("seller"), own);
          assertFalse(own.matches("(?s).*(payroll|clerk|holdfast:).*"), own);
        }
        String refusal = run(ExitCode.UNAUTHORISED, command + login + "monitor");
        assertTrue(refusal.contains("'locks: read'"), refusal);
        run(ExitCode.UNAUTHORISED, command + " --json" + login + "lister");
      }
    }
  }

  @Test
  void shouldExitAndNameTheMissingPermission() throws Exception {
    Files.writeString(directory.resolve("password"), "pw");
    Files.writeString(
        directory.resolve("users.conf"),
        "authorization { users [{user: u, password: pw, buckets {seen: read, new: write}}] }");
    try (var node = start("users.conf");
        var locks = Locks.on(node.store())) {
      assertTrue(locks.mutex("m").tryAcquire().isPresent());
      node.store().createBucket(BucketConfig.builder("seen").limitMarkerTtl(LONG).build());
      try (var store =
              RemoteStore.connect(
                  RemoteOptions.to(node.url().orElseThrow()).user("u", "pw").build());
          var leases = Leases.on(store)) {
        var denied = assertThrows(UnauthorisedException.class, () -> leases.grant(LONG));
        assertTrue(
            String.valueOf(denied.getMessage()).contains("'leases: manage'"), denied::toString);
      }
      String login = " -s " + node.url().orElseThrow() + " --user u --password-file DIR/password";
      """
      elect e% -- true | 'elections: write'
      elect e --bucket seen% -- true | 'seen: write'
      elect e --bucket new% -- true | 'new: manage'
      elect observe e% | 'elections: read'
      elect resign e% | 'elections: write'
      lock m% -- true | 'locks: write'
      lock why m --bucket locks% | 'locks: read'
      lock m --bucket seen% -- true | 'seen: write'
      kv put seen k v% | 'seen: write'
      kv get other k% | 'other: read'
      kv watch other% | 'other: read'
      kv rm seen% | 'seen: manage'
      kv ls% | '"*": manage'
      config set other k=v% | 'other: write'
      config watch other% | 'other: read'
      config history other% | 'other: read'
      cluster status% | 'monitor: true'
      status% | cannot check anything
      status --bucket other% | 'other: read'
      job ls% | 'jobs: read'
      """
          .lines()
          .map(line -> line.split(" \\| ", 2))
          .forEach(row -> {
            String printed = run(ExitCode.UNAUTHORISED, row[0].replace("%", login));
            assertTrue(printed.contains(row[1]), row[0] + ": " + printed);
            assertFalse(printed.contains("reported an error"), printed);
          });
    }
  }

  private HoldfastNode start(String users) throws IOException {
    var access = ServerConfig.read(directory.resolve(users)).access();
    return HoldfastNode.builder().memory().listen(0).access(access).start();
  }

  private String password() throws IOException {
    String text = Files.readString(directory.resolve("app.properties"));
    return String.valueOf(PropertiesText.read("login", text).get("holdfast.password"));
  }

  private void replace(String file, String with) throws IOException {
    Files.copy(
        directory.resolve(with), directory.resolve(file), StandardCopyOption.REPLACE_EXISTING);
  }

  private String run(int expected, String line) {
    output.reset();
    int code = Holdfast.run(line.replace("DIR", directory.toString()).split(" ", -1));
    String printed = output.toString(UTF_8);
    assertEquals(expected, code, line + ": " + printed);
    return printed;
  }
}
