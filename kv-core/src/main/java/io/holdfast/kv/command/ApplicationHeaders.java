package io.holdfast.kv.command;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;

/**
 * Rejects reserved {@link io.holdfast.kv.Headers} in application writes, because readers would
 * interpret them as the entry's kind, TTL or owner. Writes over the NATS protocol use these headers
 * deliberately and are not checked here.
 */
public final class ApplicationHeaders {
  private ApplicationHeaders() {}

  /**
   * Validates and returns {@code operation}.
   *
   * @throws InvalidArgumentException if it has a reserved header
   */
  public static <T extends Operation> T check(T operation) {
    var reserved = operation.headers().firstReserved();
    if (reserved.isPresent()) {
      throw new InvalidArgumentException(
          "header '"
              + reserved.get()
              + "' of key '"
              + operation.key()
              + "' is reserved ('KV-Operation', 'Nats-*' and 'Holdfast-*'): use the "
              + "corresponding operation or write option, or remove it with "
              + "Headers.withoutReserved()");
    }
    return operation;
  }

  /** Validates every operation and returns {@code transaction}. */
  public static Transaction check(Transaction transaction) {
    transaction.operations().forEach(ApplicationHeaders::check);
    return transaction;
  }
}
