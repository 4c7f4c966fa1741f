package io.holdfast.locks.fencing;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

@ParameterizedClass
@MethodSource("io.holdfast.locks.fencing.Database#all")
class JdbcFenceTest {
  private static final FencingToken OLD = new FencingToken(1, 900);
  private static final FencingToken NEW = new FencingToken(2, 10);

  private final JdbcFence invoices = new JdbcFence("invoice", "id", "fence");
  private final Database database;
  private final Connection connection;

  JdbcFenceTest(Database database) throws SQLException {
    this.database = database.fresh();
    this.connection = this.database.connect();
  }

  @BeforeEach
  void createTables() throws SQLException {
    Database.begin(
        connection,
        "CREATE TABLE invoice (id INTEGER PRIMARY KEY, state VARCHAR(20), note VARCHAR(20) UNIQUE,"
            + " fence VARCHAR(39))",
        FenceTable.CREATE);
  }

  @AfterEach
  void close() throws SQLException {
    connection.close();
  }

  @Test
  void shouldUpdateARowThatHasNoTokenYet() throws SQLException {
    Database.run(connection, "INSERT INTO invoice (id, state) VALUES (42, 'open')");

    assertTrue(invoices.update(connection, 42, OLD, Map.of("state", "paid")));

    assertEquals("paid", state(42));
  }

  @Test
  void shouldRejectAStaleTokenAfterALaterHolderHasWritten() throws SQLException {
    invoices.put(connection, 42, OLD, Map.of("state", "open"));
    invoices.put(connection, 42, NEW, Map.of("state", "paid"));

    var stale =
        assertThrows(
            StaleTokenException.class,
            () -> invoices.update(connection, 42, OLD, Map.of("state", "late")));
    assertThrows(
        StaleTokenException.class,
        () -> invoices.put(connection, 42, OLD, Map.of("state", "late")));

    assertEquals(
        List.of("invoice 42", OLD, NEW), List.of(stale.resource(), stale.token(), stale.newest()));
    assertEquals("paid", state(42));
    assertTrue(invoices.update(connection, 42, NEW, Map.of("state", "sent")));
    assertEquals("sent", state(42));
  }

  /** Some databases keep returning the row as it was at the transaction's first read. */
  @Test
  void shouldRejectAStaleTransactionThatReadTheRowEarlier() throws SQLException {
    invoices.put(connection, 42, OLD, Map.of("state", "open"));
    connection.setAutoCommit(false);
    assertEquals("open", state(42));
    try (var other = database.connect()) {
      invoices.update(other, 42, NEW, Map.of("state", "paid"));
    }

    assertThrows(
        StaleTokenException.class,
        () -> invoices.update(connection, 42, OLD, Map.of("state", "late")));
    connection.rollback();
  }

  @Test
  void shouldWriteNulls() throws SQLException {
    invoices.put(connection, 42, OLD, Map.of("state", "open"));

    invoices.update(connection, 42, OLD, Collections.singletonMap("state", null));

    assertEquals("null", state(42));
  }

  @Test
  void shouldReportAMissingRow() throws SQLException {
    assertFalse(invoices.update(connection, 42, OLD, Map.of("state", "paid")));
  }

  /** The transaction's other statements are the ones that are fenced. */
  @Test
  void shouldFenceATransactionWithASeparateFenceTable() throws SQLException {
    connection.setAutoCommit(false);
    FenceTable.admit(connection, "month/12", NEW);
    FenceTable.admit(connection, "month/11", OLD);
    FenceTable.admit(connection, "month/12", NEW);
    connection.commit();

    assertThrows(StaleTokenException.class, () -> FenceTable.admit(connection, "month/12", OLD));
    connection.rollback();
  }

  @Test
  void shouldRejectFencingOutsideATransaction() {
    assertThrows(
        InvalidArgumentException.class, () -> FenceTable.admit(connection, "month/12", NEW));
  }

  /** A violation of another constraint reaches the caller, whose transaction continues. */
  @Test
  void shouldPropagateDatabaseErrors() throws SQLException {
    invoices.put(connection, 1, OLD, Map.of("state", "open", "note", "taken"));
    connection.setAutoCommit(false);

    assertThrows(
        SQLException.class, () -> invoices.put(connection, 2, OLD, Map.of("note", "taken")));

    assertDoesNotThrow(
        () -> invoices.put(connection, 2, OLD, Map.of("state", "late", "note", "free")));
    connection.commit();
    assertEquals("late", state(2));
  }

  @Test
  void shouldAcceptOnlyValidSqlIdentifiers() {
    assertThrows(
        InvalidArgumentException.class,
        () -> invoices.update(connection, 42, OLD, Map.of("state = 'paid' --", "x")));
    assertDoesNotThrow(() -> new JdbcFence("billing.\"Invoice 2\"", "id", "fence"));
  }

  private String state(int invoice) throws SQLException {
    return Database.text(connection, "SELECT state FROM invoice WHERE id = " + invoice);
  }

  @Test
  void shouldThrowASerializationFailureWhenAConcurrentInsertIsInvisible() throws SQLException {
    Assumptions.assumeTrue(
        database.url().startsWith("jdbc:postgresql:"),
        "needs -Dholdfast.jdbc with a PostgreSQL URL");
    try (var late = database.connect()) {
      late.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      late.setAutoCommit(false);
      assertEquals("", Database.text(late, "SELECT id FROM invoice"));
      connection.setAutoCommit(false);
      FenceTable.admit(connection, "ledger", OLD);
      invoices.put(connection, 1, OLD, Map.of("note", "taken"));
      connection.commit();
      assertEquals(
          "23505",
          assertThrows(
                  SQLException.class, () -> invoices.put(late, 2, NEW, Map.of("note", "taken")))
              .getSQLState());
      assertEquals(
          "40001",
          assertThrows(SQLException.class, () -> FenceTable.admit(late, "ledger", NEW))
              .getSQLState());
      late.rollback();
      FenceTable.admit(late, "ledger", NEW);
    }
  }
}
