package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.election.Elections;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.locks.fencing.StaleTokenException;
import io.holdfast.locks.internal.rows.FenceRows;
import io.holdfast.spring.CurrentTransaction;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import reactor.core.publisher.Mono;

/** Tests the fence for one name in several buckets, also with instances of earlier releases. */
@Timeout(60)
@Tag("extended")
class BucketsTest {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static Locks newer;
  private static Locks newest;

  @BeforeAll
  static void createBucketsInOrder() throws Exception {
    newer = Locks.on(Bank.STORE, options -> options.bucket("newer"));
    newest = Locks.on(Bank.STORE, options -> options.bucket("newest"));
    for (Locks bucket : List.of(Bank.LOCKS, newer, newest)) {
      bucket.mutex("first").acquire(WAIT).close();
    }
  }

  @AfterAll
  static void close() {
    newer.close();
    newest.close();
  }

  private static FencingToken write(Access access, Locks bucket, String name) throws Exception {
    try (Hold hold = bucket.mutex(name).acquire(WAIT)) {
      write(access, hold).block();
      return hold.token();
    }
  }

  private static Mono<Void> write(Access access, Hold hold) {
    return access.transaction(access.fence(hold));
  }

  /** Earlier releases made this call for a hold of any bucket. */
  private static void writeAsOldInstance(String row, FencingToken token) throws SQLException {
    try (var connection = Bank.SQL.getDataSource().getConnection()) {
      connection.setAutoCommit(false);
      FenceTable.admit(connection, row, token);
      connection.commit();
    }
  }

  private static FencingToken shift(FencingToken token, int revisions) {
    return new FencingToken(token.incarnation(), token.revision() + revisions);
  }

  private static FencingToken stored(String row) {
    return FencingToken.parse(
        Bank.SQL.queryForObject(
            "SELECT fence FROM holdfast_fence WHERE resource = ?", String.class, row));
  }

  @ParameterizedTest
  @EnumSource(names = {"JDBC", "R2DBC"})
  void shouldRejectOnlyTheOlderTokensOfTheSameBucket(Access access) throws Exception {
    List<Locks> buckets = List.of(Bank.LOCKS, newer, newest);
    for (String order : List.of("012", "021", "102", "120", "201", "210")) {
      String name = "order:" + access + order;
      for (char bucket : (order + order).toCharArray()) {
        write(access, buckets.get(bucket - '0'), name);
      }
      for (Locks bucket : buckets) {
        try (Hold hold = bucket.mutex(name).acquire(WAIT)) {
          write(access, hold).block();
          // A successor has written wherever this hold does.
          Bank.SQL.update(
              "UPDATE holdfast_fence SET fence = ? WHERE fence = ?",
              shift(hold.token(), 1).toString(),
              hold.token().toString());
          assertThrows(StaleTokenException.class, write(access, hold)::block);
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"JDBC", "R2DBC"})
  void shouldFenceAndBeFencedByAnOldInstance(Access access) throws Exception {
    String name = "upgrade:" + access;
    try (Hold hold = newer.mutex(name).acquire(WAIT)) {
      write(access, hold).block();
      assertThrows(
          StaleTokenException.class, () -> writeAsOldInstance(name, shift(hold.token(), -1)));

      writeAsOldInstance(name, shift(hold.token(), 1));
      assertThrows(StaleTokenException.class, write(access, hold)::block);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"JDBC", "R2DBC"})
  void shouldLeaveTheRowOfAnotherBucketUnchanged(Access access) throws Exception {
    String name = "other:" + access;
    FencingToken lock = write(access, Bank.LOCKS, name);

    FencingToken partition = write(access, newer, name);

    assertEquals(lock, stored(name));
    assertEquals(partition, stored("holdfast.bucket:newer/" + name));
  }

  @ParameterizedTest
  @EnumSource(names = {"JDBC", "R2DBC"})
  void shouldKeepTheNamedRowWhenTheBucketGetsANewIncarnation(Access access) throws Exception {
    String name = "restored:" + access;
    writeAsOldInstance(name, new FencingToken(1, 7));
    writeAsOldInstance("holdfast.bucket:newer/" + name, new FencingToken(1, 5));

    assertEquals(write(access, newer, name), stored(name));
  }

  @Test
  void shouldFenceARepeatedPollWithFewStatements() throws Exception {
    var statements = new AtomicInteger();
    try (Hold hold = newer.mutex("poll").acquire(WAIT);
        var real = Bank.SQL.getDataSource().getConnection()) {
      var counting =
          new ProxyFactory(
              Connection.class,
              (MethodInterceptor)
                  call -> {
                    if (call.getMethod().getName().endsWith("Statement")) {
                      statements.incrementAndGet();
                    }
                    return call.getMethod().invoke(real, call.getArguments());
                  });
      real.setAutoCommit(false);
      for (int poll = 0; poll < 2; poll++) {
        statements.set(0);
        FenceRows.of(hold).admit((Connection) counting.getProxy(), hold.token(), WAIT, false);
        real.commit();
      }

      assertEquals(Bank.MYSQL ? 3 : 2, statements.get());
      writeAsOldInstance("poll", shift(hold.token(), 1));
      assertThrows(
          StaleTokenException.class,
          () -> FenceRows.of(hold).admit(real, hold.token(), WAIT, false));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "id BIGINT AUTO_INCREMENT PRIMARY KEY, "})
  void shouldFenceSideBySideInATableWhoseResourceIsOnlyUnique(String id) throws Exception {
    assumeTrue(Bank.MYSQL);
    assumeTrue(id.isEmpty() || !Bank.MYSQL_SERVER, "MySqlTableTest checks the warning");
    Bank.SQL.execute("DROP DATABASE IF EXISTS other_fence");
    Bank.SQL.execute("CREATE DATABASE other_fence");
    try (var first = DriverManager.getConnection(Bank.JDBC_URL);
        var second = DriverManager.getConnection(Bank.JDBC_URL)) {
      Bank.SQL.execute(
          "CREATE TABLE other_fence.holdfast_fence (%sresource VARBINARY(800) NOT NULL UNIQUE, fence VARCHAR(39) NOT NULL)"
              .formatted(id));
      for (Connection connection : List.of(first, second)) {
        connection.setCatalog("other_fence");
        connection.setAutoCommit(false);
      }
      var a = new FenceRows("a", "newer", false);
      var b = new FenceRows("b", "newer", false);
      var token = new FencingToken(1, 2);
      var wait = Duration.ofSeconds(1);
      a.admit(first, token, wait, false);
      b.admit(first, token, wait, false);
      first.commit();

      a.admit(first, token, wait, false);
      b.admit(second, token, wait, false);
      assertThrows(StaleTokenException.class, () -> a.admit(first, shift(token, -1), wait, false));
    } finally {
      Bank.SQL.execute("DROP DATABASE other_fence");
    }
  }

  @Test
  void shouldNameTheDriverSettingThatHidesAnUnchangedRow() throws Exception {
    assumeTrue(Bank.MYSQL);
    var settings = new Properties();
    settings.setProperty("useAffectedRows", "true");
    try (var connection = DriverManager.getConnection(Bank.JDBC_URL, settings)) {
      connection.setAutoCommit(false);
      var failure =
          assertThrows(
              SQLException.class,
              () -> FenceTable.admit(connection, "affected", new FencingToken(1, 1)));
      assertTrue(failure.getMessage().contains("useAffectedRows=true"), failure.getMessage());
    }
  }

  @Test
  void shouldNotBlockOpenTransactionsOfNeighbouringNames() throws Exception {
    var token = new FencingToken(1, 1);
    // Each round finds the rows of the one before, and inserts others right beside them.
    for (int names = 1; names <= 3; names++) {
      var open = new ArrayList<Connection>();
      try {
        for (int i = 0; i < names; i++) {
          Connection connection = Bank.SQL.getDataSource().getConnection();
          open.add(connection);
          connection.setAutoCommit(false);
          new FenceRows("beside/" + i, "newer", false)
              .admit(connection, token, Duration.ofSeconds(1), false);
        }
        for (Connection connection : open) {
          connection.commit();
        }
      } finally {
        for (Connection connection : open) {
          connection.close();
        }
      }
    }
    assertEquals(token, stored("beside/2"));
  }

  @Test
  void shouldFenceTheLongestNameInAnyBucket() throws Exception {
    String name = "n".repeat(200);
    assertEquals(write(Access.JDBC, newer, name), stored(name));
  }

  @Test
  void shouldSeparateTheElectionsOfDifferentBuckets() throws Exception {
    for (String bucket : List.of("newest", "newer")) {
      try (var elections = Elections.on(Bank.STORE, options -> options.bucket(bucket));
          var term = elections.election("board").campaign(Bytes.EMPTY)) {
        Access.JDBC.methods().transaction(() -> CurrentTransaction.fence(term));
        assertEquals(
            term.epoch(), stored("holdfast.bucket:" + bucket + "/holdfast.election:board"));
      }
    }
  }
}
