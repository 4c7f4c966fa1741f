package io.holdfast.samples;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.fencing.JdbcFence;
import io.holdfast.locks.fencing.StaleTokenException;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

/**
 * Shows why locks need fencing. A holder pauses for longer than its lease, the lock passes to
 * another client, and the first holder then resumes and writes. Time is simulated, so both runs are
 * fast and deterministic.
 */
public final class FencingSample {
  private static final Duration BOUND = Duration.ofMinutes(5);

  private FencingSample() {}

  /** Runs the sample. */
  public static void main(String[] args) throws SQLException {
    System.out.println("An account that accepts every write:");
    long lossy = run(new OpenAccount());
    System.out.println("  final balance: " + lossy + ", deposits were 10 + 5: an update is lost");
    System.out.println("An account in a database row that rejects stale fencing tokens:");
    try (var database = DriverManager.getConnection("jdbc:h2:mem:")) {
      long exact = run(new FencedAccount(database));
      System.out.println("  final balance: " + exact + ", deposits were 10 + 5: nothing is lost");
    }
  }

  /** Deposits 10 and 5 from two clients and returns the final balance. */
  static long run(Account account) {
    var time = new VirtualScheduler(1);
    var store = InMemoryStore.open(time);
    var slow = new Depositor("slow", store, time, account);
    var quick = new Depositor("quick", store, time, account);

    var ten = slow.deposit(10);
    time.runUntil(slow::isAboutToWrite, BOUND);
    System.out.println("  slow pauses for a minute, just before it writes");
    slow.process().pause();

    var five = quick.deposit(5);
    time.runUntil(five::isDone, Duration.ofMinutes(1));

    System.out.println("  slow resumes");
    slow.process().resume();
    time.runUntil(ten::isDone, BOUND);
    five.join();
    return ten.join();
  }

  /** An account that accepts every write. */
  static final class OpenAccount implements Account {
    private long balance;

    @Override
    public long read(FencingToken token) {
      return balance;
    }

    @Override
    public boolean write(long newBalance, FencingToken token) {
      balance = newBalance;
      return true;
    }
  }

  /** An account in a database row that rejects stale fencing tokens. */
  static final class FencedAccount implements Account {
    private final JdbcFence accounts = new JdbcFence("account", "id", "fence");
    private final Connection database;

    FencedAccount(Connection database) throws SQLException {
      this.database = database;
      try (var statement = database.createStatement()) {
        statement.execute(
            "CREATE TABLE account (id INTEGER PRIMARY KEY, balance BIGINT, fence VARCHAR(39))");
        statement.execute("INSERT INTO account (id, balance) VALUES (7, 0)");
      }
    }

    /**
     * Records the token before reading, so that an earlier holder cannot overwrite the value read.
     */
    @Override
    public long read(FencingToken token) {
      try (var select = database.prepareStatement("SELECT balance FROM account WHERE id = 7")) {
        accounts.update(database, 7, token, Map.of());
        var row = select.executeQuery();
        row.next();
        return row.getLong(1);
      } catch (SQLException e) {
        throw new IllegalStateException("the account cannot be read", e);
      }
    }

    @Override
    public boolean write(long newBalance, FencingToken token) {
      try {
        return accounts.update(database, 7, token, Map.of("balance", newBalance));
      } catch (StaleTokenException refused) {
        return false;
      } catch (SQLException e) {
        throw new IllegalStateException("the account cannot be written", e);
      }
    }
  }
}
