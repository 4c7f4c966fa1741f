package io.holdfast.config;

import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.MessageHeader;
import io.holdfast.kv.internal.OperationHeaders;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Adds the message of a change to its operations. */
final class ChangeMessages {
  private ChangeMessages() {}

  /**
   * Returns {@code ordered} with messages. A neighbour says why it is written again, so that its
   * value does not look like part of the change.
   *
   * @param ordered the operations of {@code change}, and those that only keep the order of keys
   * @param message the message, or an empty string
   */
  static List<Operation> add(
      List<Operation> ordered, Collection<Operation> change, String message) {
    Set<String> changed = change.stream().map(Operation::key).collect(Collectors.toSet());
    String ofNeighbours =
        MessageHeader.REORDERED + (changed.isEmpty() && !message.isEmpty() ? ": " + message : "");
    return ordered.stream()
        .map(each -> add(each, changed.contains(each.key()) ? message : ofNeighbours))
        .toList();
  }

  static Operation add(Operation operation, String message) {
    return OperationHeaders.replace(operation, MessageHeader.add(operation.headers(), message));
  }
}
