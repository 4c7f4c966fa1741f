package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests binding keys to records, which change atomically. */
class RecordTest {
  private final ConfigWorld world = new ConfigWorld();

  record Pool(int size, @Default("30s") Duration idle) {
    Pool {
      if (size < 1) {
        throw new IllegalArgumentException("size must be positive, got " + size);
      }
    }
  }

  record Database(
      String url,
      @Secret String password,
      Optional<String> schema,
      @Default("a, b") List<String> replicas,
      @Default("SECONDS") TimeUnit unit,
      @Default("true") boolean tls,
      Pool pool) {}

  private static final Database DEFAULTS =
      new Database(
          "jdbc:none",
          "",
          Optional.empty(),
          List.of(),
          TimeUnit.DAYS,
          false,
          new Pool(1, Duration.ZERO));

  @Test
  void shouldReadEveryComponentFromItsKey() {
    world.putAll(
        "db.url", "jdbc:x",
        "db.password", "hunter2",
        "db.schema", "app",
        "db.replicas", "r1, r2",
        "db.unit", "hours",
        "db.tls", "false",
        "db.pool.size", "8",
        "db.pool.idle", "5m");

    var db = world.view().bind("db", Database.class);

    assertEquals(
        new Database(
            "jdbc:x",
            "hunter2",
            Optional.of("app"),
            List.of("r1", "r2"),
            TimeUnit.HOURS,
            false,
            new Pool(8, Duration.ofMinutes(5))),
        db.get());
    assertFalse(db.isDefault());
  }

  @Test
  void shouldUseDefaultsForMissingKeys() {
    world.putAll("db.url", "jdbc:x", "db.password", "p", "db.pool.size", "8");
    var view = world.view();

    assertEquals(
        new Database(
            "jdbc:x",
            "p",
            Optional.empty(),
            List.of("a", "b"),
            TimeUnit.SECONDS,
            true,
            new Pool(8, Duration.ofSeconds(30))),
        view.bind("db", Database.class).get());
    assertEquals(new Pool(8, Duration.ZERO), view.bind("db", DEFAULTS).get().pool());
    assertEquals(DEFAULTS, view.bind("other", DEFAULTS).get());
    assertTrue(view.bind("other", DEFAULTS).isDefault());
  }

  @Test
  void shouldReadKeysWithoutAPrefix() {
    world.put("size", "4");

    assertEquals(4, world.view().bind("", Pool.class).get().size());
  }

  @Test
  void shouldNameEveryKeyThatIsMissingOrWrong() {
    world.putAll("db.url", "jdbc:x", "db.tls", "maybe", "db.pool.idle", "soon");

    var db = world.view().bind("db", Database.class);

    var refusal = assertThrows(InvalidConfigException.class, db::get);
    assertEquals(
        "'db.password' is missing and must be text; "
            + "'db.tls' is 'maybe' and must be true or false; "
            + "'db.pool.size' is missing and must be "
            + Codec.of(int.class).form()
            + "; 'db.pool.idle' is 'soon' and must be "
            + Codec.duration().form(),
        refusal.getMessage());
  }

  record Vault(@Secret int pin, @Secret String token) {
    Vault {
      if (pin < 1000) {
        throw new IllegalArgumentException("pin " + pin + " is too short for " + token);
      }
    }
  }

  @Test
  void shouldMaskSecretsInRejectionMessages() {
    world.putAll("vault.pin", " 0777", "vault.token", "hunter2");
    var view = world.view();
    var vault = view.bind("vault", Vault.class);
    assertEquals(
        "'vault' is not a valid Vault: pin (secret) is too short for (secret)",
        vault.rejection().orElseThrow().reason());

    world.put("vault.pin", "hunter3");

    assertEquals(
        "'vault.pin' is (secret) and must be a whole number from -2147483648 to 2147483647",
        vault.rejection().orElseThrow().reason());
  }

  @Test
  void shouldHideSecretsThatAreDefaults() {
    world.put("vault.pin", "0777");

    var vault = world.view().bind("vault", new Vault(9999, "hunter2"));

    assertEquals(
        "'vault' is not a valid Vault: pin (secret) is too short for (secret)",
        vault.rejection().orElseThrow().reason());
  }

  @Test
  void shouldMaskAWholeSecretThatContainsAnotherSecret() {
    world.putAll("vault.pin", "7", "vault.token", "hunter77");

    assertEquals(
        "'vault' is not a valid Vault: pin (secret) is too short for (secret)",
        world.view().bind("vault", Vault.class).rejection().orElseThrow().reason());
  }

  record Door(@Secret Optional<String> code, int floor) {
    Door {
      if (floor < 0) {
        throw new IllegalArgumentException("code " + code.orElse("") + " opens no cellar");
      }
    }
  }

  @Test
  void shouldHideTheContentOfASecretOptional() {
    world.put("door.floor", "-1");

    var door = world.view().bind("door", new Door(Optional.of("hunter2"), 1));

    assertEquals(
        "'door' is not a valid Door: code (secret) opens no cellar",
        door.rejection().orElseThrow().reason());
  }

  @Test
  void shouldKeepTheLastValidRecordAndReportTheInvalidOne() {
    // Reported for another library: an invalid value breaks the application.
    // https://github.com/spring-cloud/spring-cloud-commons/issues/648
    world.put("pool.size", "8");
    var pool = world.view().bind("pool", Pool.class);
    var good = pool.get();
    long revision = pool.revision();
    var refused = new ArrayList<ConfigValue.Rejection>();
    pool.onRejection(refused::add);

    long bad = world.put("pool.size", "0");

    assertEquals(good, pool.get());
    assertEquals(revision, pool.revision());
    assertEquals(
        new ConfigValue.Rejection(bad, "'pool' is not a valid Pool: size must be positive, got 0"),
        pool.rejection().orElseThrow());
    assertEquals(List.of(pool.rejection().orElseThrow()), refused);

    world.put("pool.size", "9");
    assertEquals(9, pool.get().size());
    assertTrue(pool.rejection().isEmpty());
  }

  @Test
  void shouldUpdateAllComponentsTogether() {
    world.putAll("pool.size", "1", "pool.idle", "1s");
    var pool = world.view().bind("pool", Pool.class);
    var changes = new ArrayList<String>();
    pool.onChange((before, after) -> changes.add(before.size() + ">" + after.size()));
    var seen = new ArrayList<Pool>();
    pool.subscribe(seen::add);
    world.settle();

    world.putAll("pool.size", "2", "pool.idle", "2s");
    world.delete("other");

    assertEquals(List.of("1>2"), changes);
    assertEquals(
        List.of(new Pool(1, Duration.ofSeconds(1)), new Pool(2, Duration.ofSeconds(2))), seen);
  }

  /** A missing key differs from a key that has not been read yet. */
  @Test
  void shouldDistinguishMissingKeysFromKeysNotYetLoaded() {
    // Reported for another library: an outage looks like a missing key.
    // https://github.com/alibaba/nacos/issues/9626
    var view = ConfigView.on(world.bucket, world.options());
    var pool = view.bind("pool", Pool.class);
    assertThrows(UnavailableException.class, pool::get);

    world.ready(view);

    assertThrows(InvalidConfigException.class, pool::get);
  }

  record Login(String user, String token) {
    Login {
      if (token.length() < 8) {
        throw new IllegalArgumentException("token " + token + " of " + user + " is too short");
      }
    }
  }

  record Service(@Secret Login login, @Secret List<String> keys) {
    Service {
      if (keys.size() > 1) {
        throw new IllegalArgumentException("one key only, not also " + keys.get(1));
      }
    }
  }

  @Test
  void shouldMaskSecretRecordsAndListsInRejections() {
    world.putAll("s.login.user", "ann", "s.login.token", "hunter2", "s.keys", "k1, k2");
    var service = world.view().bind("s", Service.class);
    assertEquals(
        "'s.login' is not a valid Login: token (secret) of (secret) is too short",
        service.rejection().orElseThrow().reason());

    world.put("s.login.token", "long enough");

    assertEquals(
        "'s' is not a valid Service: one key only, not also (secret)",
        service.rejection().orElseThrow().reason());
  }

  record Endless(int number, Endless next) {}

  record Odd(Thread thread) {}

  record Nested(List<List<String>> lists) {}

  record DefaultRecord(@Default("1") Pool pool) {}

  record BadDefault(@Default("many") int number) {}

  @Test
  void shouldRejectARecordThatCannotBeBound() {
    var view = world.view();

    assertRefused("Endless contains itself", () -> view.bind("x", Endless.class));
    assertRefused("component 'thread' of", () -> view.bind("x", Odd.class));
    assertRefused("component 'lists' of", () -> view.bind("x", Nested.class));
    assertRefused(
        "@Default is not supported on a nested record", () -> view.bind("x", DefaultRecord.class));
    assertRefused("'many' must be a whole number", () -> view.bind("x", BadDefault.class));
    assertRefused("begins or ends with '.'", () -> view.bind(".x", Pool.class));
  }

  private static void assertRefused(String reason, Runnable binding) {
    var refusal = assertThrows(InvalidArgumentException.class, binding::run);
    assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal::getMessage);
  }

  record Retry(@Default("3") int maxRetries) {}

  @Test
  void shouldBindEverySpellingAndPreferTheExactOne() {
    world.putAll(
        "a.max-retries",
        "4",
        "mail-out.max_retries",
        "5",
        "c.max-retries",
        "6",
        "c.maxRetries",
        "7",
        "d.max-retries",
        "8",
        "d.max_retries",
        "9");
    var view = world.view();
    assertEquals(new Retry(4), view.bind("a", Retry.class).get());
    assertEquals(new Retry(5), view.bind("mailOut", Retry.class).get());
    assertEquals(new Retry(7), view.bind("c", Retry.class).get());
    assertEquals(6, view.value("c.max-retries", 0).get());
    assertEquals(4, view.value("a.max_retries", 0).get());
    assertEquals(
        "'d.max-retries' and 'd.max_retries' are one setting with different values: delete one",
        view.bind("d", Retry.class).rejection().orElseThrow().reason());
  }
}
