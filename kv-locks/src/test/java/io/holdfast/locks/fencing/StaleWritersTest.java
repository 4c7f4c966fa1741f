package io.holdfast.locks.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.FencingToken;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests fences with former holders that write beside their successors. */
@ParameterizedClass
@MethodSource("io.holdfast.locks.fencing.Database#all")
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class StaleWritersTest {
  // Reported for another library: a former holder overwrites its successor.
  // https://github.com/etcd-io/etcd/issues/10811

  private static final JdbcFence INVOICES = new JdbcFence("invoice", "id", "fence");
  private static final int HOLDERS = 4;
  private static final int ROUNDS = 20;

  /** More than any holder gets to write before the next one comes. */
  private static final int BOUND = 100_000;

  private final ExecutorService threads = Executors.newFixedThreadPool(HOLDERS);
  private final Database database;

  /** Keeps a database in memory alive. */
  private final Connection connection;

  StaleWritersTest(Database database) throws SQLException {
    this.database = database.fresh();
    this.connection = this.database.connect();
  }

  @BeforeEach
  void createTables() throws SQLException {
    Database.begin(
        connection,
        "CREATE TABLE invoice (id INTEGER PRIMARY KEY, state VARCHAR(20), fence VARCHAR(39))",
        "CREATE TABLE journal (place INTEGER PRIMARY KEY, writer INTEGER)",
        FenceTable.CREATE);
  }

  @AfterEach
  void close() throws SQLException {
    threads.shutdownNow();
    connection.close();
  }

  /**
   * Each holder writes until it is refused. The last stops when it has written as much as any
   * other.
   */
  @Test
  void shouldRejectAllWritesOfAHolderAfterALaterHolderHasWritten() throws Exception {
    var begun = new ArrayList<CountDownLatch>();
    for (int i = 0; i <= HOLDERS; i++) {
      begun.add(new CountDownLatch(i == 0 ? 0 : ROUNDS));
    }

    all(
        holder -> {
          begun.get(holder).await();
          var written = begun.get(holder + 1);
          try (var own = database.connect()) {
            own.setAutoCommit(false);
            boolean last = holder == HOLDERS - 1;
            for (int i = 0; i < (last ? ROUNDS : BOUND); i++) {
              FenceTable.admit(own, "journal", token(holder));
              Database.run(own, "INSERT INTO journal SELECT COUNT(*), " + holder + " FROM journal");
              own.commit();
              written.countDown();
            }
            return last ? "wrote all" : "was never refused";
          } catch (StaleTokenException refused) {
            return "refused";
          }
        },
        List.of("refused", "refused", "refused", "wrote all"));

    var writers =
        Arrays.stream(
                Database.text(connection, "SELECT writer FROM journal ORDER BY place").split(","))
            .map(Integer::valueOf)
            .toList();
    assertEquals(writers.stream().sorted().toList(), writers);
    assertEquals(HOLDERS, writers.stream().distinct().count());
  }

  /** Nobody has written the row yet, so all but one find it inserted by another. */
  @Test
  void shouldPreserveTheNewestHoldersRowAfterConcurrentInserts() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      int row = round;
      var together = new CyclicBarrier(HOLDERS);
      all(
          holder -> {
            try (var own = database.connect()) {
              own.setAutoCommit(holder % 2 == 0);
              together.await();
              put(own, row, holder);
            }
            return "done";
          },
          List.of("done", "done", "done", "done"));

      assertEquals(
          "by " + (HOLDERS - 1),
          Database.text(connection, "SELECT state FROM invoice WHERE id = " + row));
    }
  }

  /** Retries after each deadlock. There are at most as many as there are other holders. */
  private static void put(Connection own, int row, int holder) throws SQLException {
    for (int tries = HOLDERS; ; tries--) {
      try {
        INVOICES.put(own, row, token(holder), Map.of("state", "by " + holder));
        if (!own.getAutoCommit()) {
          own.commit();
        }
        return;
      } catch (StaleTokenException refused) {
        return;
      } catch (SQLException e) {
        if (tries == 1 || !"40001".equals(e.getSQLState())) {
          throw e;
        }
        if (!own.getAutoCommit()) {
          own.rollback();
        }
      }
    }
  }

  private static FencingToken token(int holder) {
    return new FencingToken(1, 8 + holder);
  }

  private interface Holder {
    String write(int number) throws Exception;
  }

  private void all(Holder holder, List<String> expected) throws Exception {
    var tasks = new ArrayList<Callable<String>>();
    for (int i = 0; i < HOLDERS; i++) {
      int number = i;
      tasks.add(() -> holder.write(number));
    }
    var outcomes = new ArrayList<String>();
    for (Future<String> outcome : threads.invokeAll(tasks)) {
      outcomes.add(outcome.get());
    }
    assertEquals(expected, outcomes);
  }
}
