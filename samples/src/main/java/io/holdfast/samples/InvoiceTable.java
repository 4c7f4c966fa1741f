package io.holdfast.samples;

import io.holdfast.locks.Hold;
import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.locks.fencing.JdbcFence;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/** Fences writes to a database table, per row or per transaction. */
final class InvoiceTable {
  private static final JdbcFence INVOICES = new JdbcFence("invoice", "id", "fence");

  private final Connection database;

  /** Creates the tables and two invoices. */
  InvoiceTable(Connection database) throws SQLException {
    this.database = database;
    try (var statement = database.createStatement()) {
      statement.execute(
          "CREATE TABLE invoice (id INTEGER PRIMARY KEY, state VARCHAR(20), fence VARCHAR(39))");
      statement.execute("INSERT INTO invoice (id, state) VALUES (41, 'open'), (42, 'open')");
      statement.execute(FenceTable.CREATE);
    }
  }

  /** Fences an update of one row in a single statement. */
  void pay(int invoice, Hold held) throws SQLException {
    boolean found = INVOICES.update(database, invoice, held.token(), Map.of("state", "paid"));
    if (!found) {
      throw new IllegalArgumentException("there is no invoice " + invoice);
    }
  }

  /** Fences a transaction that can change many rows or tables. */
  void archivePaid(Hold held) throws SQLException {
    database.setAutoCommit(false);
    try (var statement = database.createStatement()) {
      FenceTable.admit(database, "invoices", held.token());
      statement.executeUpdate("UPDATE invoice SET state = 'archived' WHERE state = 'paid'");
      database.commit();
    } finally {
      database.rollback();
      database.setAutoCommit(true);
    }
  }
}
