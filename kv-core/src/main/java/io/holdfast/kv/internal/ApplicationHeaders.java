package io.holdfast.kv.internal;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import java.util.List;

/**
 * Rejects reserved {@link io.holdfast.kv.Headers} in application writes, because readers would
 * interpret them as the entry's kind, TTL or owner. Writes over the NATS protocol use these headers
 * deliberately and are not checked here.
 */
public final class ApplicationHeaders {
  private ApplicationHeaders() {}

  /**
   * Validates {@code operation}, and returns it without the author of an entry that was read.
   *
   * @throws InvalidArgumentException if it has a reserved header
   */
  public static Operation check(Operation operation) {
    if (operation.headers().firstReserved().isEmpty()) {
      return operation;
    }
    Operation anonymous = AuthorHeader.set(operation, "");
    var reserved = anonymous.headers().firstReserved();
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
    return anonymous;
  }

  /** Does the same for every operation of {@code transaction}. */
  public static Transaction check(Transaction transaction) {
    List<Operation> operations = transaction.operations();
    for (Operation operation : operations) {
      if (operation.headers().firstReserved().isPresent()) {
        return new Transaction(
            transaction.conditions(), operations.stream().map(ApplicationHeaders::check).toList());
      }
    }
    return transaction;
  }
}
