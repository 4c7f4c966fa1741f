package io.holdfast.kv;

import java.util.ArrayList;
import java.util.List;

/**
 * Conditions and operations applied atomically to one bucket. The operations receive consecutive
 * revisions and become visible to readers and watchers together. Immutable.
 *
 * @param conditions the conditions that must all hold; may be empty
 * @param operations 1 to {@value #MAX_OPERATIONS} operations; only the last may be a hand-over
 */
public record Transaction(List<Condition> conditions, List<Operation> operations) {
  /** The maximum number of operations in a transaction. */
  public static final int MAX_OPERATIONS = 4096;

  /** The maximum number of conditions in a transaction. */
  public static final int MAX_CONDITIONS = 128;

  /**
   * Copies the lists.
   *
   * @throws InvalidArgumentException if there is no operation or a list is too long
   */
  public Transaction {
    conditions = List.copyOf(conditions);
    operations = List.copyOf(operations);
    if (operations.isEmpty()
        || operations.size() > MAX_OPERATIONS
        || conditions.size() > MAX_CONDITIONS) {
      throw new InvalidArgumentException(
          "a transaction takes 1 to "
              + MAX_OPERATIONS
              + " operations and at most "
              + MAX_CONDITIONS
              + " conditions, got "
              + operations.size()
              + " and "
              + conditions.size());
    }
  }

  /**
   * Starts a conditional transaction.
   *
   * @param condition the first condition
   * @return a new builder
   */
  public static Builder when(Condition condition) {
    return new Builder().and(condition);
  }

  /** Returns a new builder without conditions. */
  public static Builder always() {
    return new Builder();
  }

  /** Builds a {@link Transaction}. Not thread-safe. */
  public static final class Builder {
    private final List<Condition> conditions = new ArrayList<>();
    private final List<Operation> operations = new ArrayList<>();

    private Builder() {}

    /**
     * Adds a condition.
     *
     * @param condition a condition that must hold
     * @return this builder
     */
    public Builder and(Condition condition) {
      conditions.add(condition);
      return this;
    }

    /**
     * Appends an operation.
     *
     * @param operation the next operation to apply
     * @return this builder
     */
    public Builder then(Operation operation) {
      operations.add(operation);
      return this;
    }

    /**
     * Builds the transaction.
     *
     * @return the transaction
     * @throws InvalidArgumentException if it has no operation, or too many operations or conditions
     */
    public Transaction build() {
      return new Transaction(conditions, operations);
    }
  }

  /** The result of a transaction. */
  public sealed interface Result {
    /**
     * The transaction was applied.
     *
     * @param incarnation the bucket incarnation
     * @param firstRevision the revision of the first operation; operation {@code i} has {@code
     *     firstRevision + i}
     * @param revisions the number of revisions consumed: one per operation, plus one if a hand-over
     *     found a waiter
     */
    record Committed(long incarnation, long firstRevision, int revisions) implements Result {
      /**
       * Returns the fencing token of an operation.
       *
       * @param index the zero-based position of the operation
       * @return the token
       */
      public FencingToken token(int index) {
        return new FencingToken(incarnation, firstRevision + index);
      }
    }

    /**
     * The transaction was rejected and had no effect.
     *
     * @param conditionIndex the zero-based index of the first failed condition, or -1 if an owning
     *     lease had ended
     * @param actualRevision the revision found if the condition compared revisions, otherwise 0
     */
    record Refused(int conditionIndex, long actualRevision) implements Result {}
  }
}
