package io.holdfast.samples;

import io.holdfast.locks.Hold;
import io.holdfast.locks.fencing.FenceHeaders;
import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.locks.fencing.StaleTokenException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Fences messages sent under a lock. The queue simulates a broker that supports headers. */
final class PaymentQueue {
  private final Queue<Message> messages = new ConcurrentLinkedQueue<>();

  private record Message(Map<String, String> headers, String body) {}

  /** Sends a payment with the fencing token in a header. */
  void send(String payment, Hold held) {
    var headers = new HashMap<String, String>();
    FenceHeaders.write(held.token(), headers::put);
    messages.add(new Message(headers, payment));
  }

  /** Processes all queued messages and describes each outcome. */
  String receive(Connection database) throws SQLException {
    var told = new StringBuilder();
    for (var next = messages.poll(); next != null; next = messages.poll()) {
      told.append(next.body()).append(book(database, next) ? " booked" : " dropped as stale");
    }
    return told.toString();
  }

  /** Records a payment. Returns false if a later holder's message was already recorded. */
  private boolean book(Connection database, Message message) throws SQLException {
    database.setAutoCommit(false);
    try (var insert = database.prepareStatement("INSERT INTO payment (text) VALUES (?)")) {
      FenceTable.admit(database, "payments", FenceHeaders.require(message.headers()::get));
      insert.setString(1, message.body());
      insert.executeUpdate();
      database.commit();
      return true;
    } catch (StaleTokenException stale) {
      return false;
    } finally {
      database.rollback();
      database.setAutoCommit(true);
    }
  }
}
