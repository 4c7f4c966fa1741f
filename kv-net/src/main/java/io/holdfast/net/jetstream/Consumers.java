package io.holdfast.net.jetstream;

import io.holdfast.net.connection.InterestListener;
import io.holdfast.net.protocol.Subjects;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Indexes this node's consumers by name and deliver subject. A consumer is added before it starts and removed when it closes. Thread-safe. <p>An abandoned consumer costs one entry and one timer. A literal subscription change needs one lookup. A wildcard change, about one per connection, scans all deliver subjects.
 */
final class Consumers implements InterestListener, ConsumerListener {
  private record Id(StreamName stream, String name) {}

  private final Map<Id, ServedConsumer> byName = new ConcurrentHashMap<>();
  private final Map<String, Set<ServedConsumer>> byDeliverSubject = new ConcurrentHashMap<>();

  private final @Nullable ConsumerMemory memory;

  /**
 * Creates an empty registry.
 * @param memory persists the consumers, or null to keep them only in memory
 */
  Consumers(@Nullable ConsumerMemory memory) {
    this.memory = memory;
  }

  @Override
  public void ended(ServedConsumer consumer) {
    remove(consumer);
  }

  @Override
  public boolean finds(ServedConsumer consumer) {
    return byName.get(id(consumer)) == consumer;
  }

  @Override
  public void progressed(ServedConsumer consumer) {
    if (memory != null) {
      memory.progressed(consumer);
    }
  }

  /**
 * Adds a consumer and returns null, or returns the existing consumer with that name.
 */
  @Nullable ServedConsumer add(ServedConsumer consumer) {
    // Index by name last, so that a concurrent removal finds the consumer in both maps.
    if (!consumer.config().isPull()) {
      deliver(consumer);
    }
    ServedConsumer existing = byName.putIfAbsent(id(consumer), consumer);
    if (existing != null) {
      deliverNoMore(consumer);
    }
    return existing;
  }

  private void deliver(ServedConsumer consumer) {
    byDeliverSubject.compute(
        consumer.config().deliverSubject(),
        (subject, consumers) -> {
          if (consumers == null) {
            return Set.of(consumer);
          }
          var more = new HashSet<>(consumers);
          more.add(consumer);
          return Set.copyOf(more);
        });
  }

  /**
 * Removes a consumer if it is registered.
 */
  void remove(ServedConsumer consumer) {
    if (byName.remove(id(consumer), consumer)) {
      deliverNoMore(consumer);
      if (memory != null) {
        memory.ended(consumer);
      }
    }
  }

  private void deliverNoMore(ServedConsumer consumer) {
    byDeliverSubject.computeIfPresent(
        consumer.config().deliverSubject(),
        (subject, consumers) -> {
          var fewer = new HashSet<>(consumers);
          fewer.remove(consumer);
          return fewer.isEmpty() ? null : Set.copyOf(fewer);
        });
  }

  private static Id id(ServedConsumer consumer) {
    return new Id(consumer.stream(), consumer.config().name());
  }

  @Nullable ServedConsumer find(StreamName stream, String name) {
    return byName.get(new Id(stream, name));
  }

  
  Set<ServedConsumer> deliveringTo(String subject) {
    return byDeliverSubject.getOrDefault(subject, Set.of());
  }

  /**
 * Returns a stream's consumers, sorted by name.
 */
  List<ServedConsumer> of(StreamName stream) {
    var found = new ArrayList<ServedConsumer>();
    byName.forEach(
        (id, consumer) -> {
          if (id.stream().equals(stream)) {
            found.add(consumer);
          }
        });
    found.sort((a, b) -> a.config().name().compareTo(b.config().name()));
    return found;
  }

  
  List<ServedConsumer> all() {
    return List.copyOf(byName.values());
  }

  int count(StreamName stream) {
    int count = 0;
    for (Id id : byName.keySet()) {
      count += id.stream().equals(stream) ? 1 : 0;
    }
    return count;
  }

  int count() {
    return byName.size();
  }

  /**
 * Closes the consumers of a deleted stream.
 */
  void endAll(StreamName stream) {
    of(stream).forEach(ServedConsumer::end);
  }

  
  void endAll() {
    all().forEach(ServedConsumer::end);
  }

  @Override
  public void interestChanged(String pattern) {
    if (Subjects.isLiteral(pattern)) {
      deliveringTo(pattern).forEach(ServedConsumer::wake);
      return;
    }
    byDeliverSubject.forEach(
        (subject, consumers) -> {
          if (Subjects.matches(pattern, subject)) {
            consumers.forEach(ServedConsumer::wake);
          }
        });
  }
}
