package io.holdfast.samples;

import io.holdfast.kv.FencingToken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Simulates a database that rejects stale fencing tokens, a check that only the resource itself can
 * make. In SQL, use {@code UPDATE … SET token = ? WHERE invoice = ? AND token <= ?} and treat zero
 * updated rows as a rejection. Thread-safe.
 */
class Ledger {
  private final Map<String, FencingToken> newest = new HashMap<>();
  private final List<Payment> payments = new ArrayList<>();

  /** A recorded payment. */
  record Payment(String invoice, FencingToken token, String by) {
    @Override
    public String toString() {
      return invoice + " collected by " + by + ", fencing token " + token;
    }
  }

  boolean isPaid(String invoice) {
    return payments().stream().anyMatch(payment -> payment.invoice().equals(invoice));
  }

  /**
   * Records a payment.
   *
   * @throws IllegalStateException if a later holder of the invoice's lock has already written
   */
  synchronized void pay(String invoice, FencingToken token, String by) {
    var seen = newest.getOrDefault(invoice, token);
    if (seen.isAfter(token)) {
      throw new IllegalStateException(
          "invoice " + invoice + ": token " + token + " is older than " + seen);
    }
    newest.put(invoice, token);
    payments.add(new Payment(invoice, token, by));
  }

  /** Returns all payments, in order. */
  synchronized List<Payment> payments() {
    return List.copyOf(payments);
  }
}
