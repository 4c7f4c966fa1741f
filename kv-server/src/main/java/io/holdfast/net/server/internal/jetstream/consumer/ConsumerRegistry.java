package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.net.internal.wire.Subjects;
import io.holdfast.net.server.internal.connection.InterestListener;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Indexes this node's consumers by name and deliver subject. A consumer is added before it starts
 * and removed when it closes. Thread-safe.
 *
 * <p>An abandoned consumer costs one entry and one timer. A literal subscription change needs one
 * lookup. A wildcard change, about one per connection, scans all deliver subjects.
 */
public final class ConsumerRegistry implements InterestListener, ConsumerListener {
  private record Id(StreamName stream, String name) {}

  private final Map<Id, AbstractConsumer> byName = new ConcurrentHashMap<>();
  private final Map<String, Set<AbstractConsumer>> byDeliverSubject = new ConcurrentHashMap<>();

  private final @Nullable ConsumerCheckpointer checkpointer;
  private final BooleanSupplier isolated;
  private volatile Consumer<AbstractConsumer> changed = consumer -> {};

  /**
   * Creates an empty registry.
   *
   * @param checkpointer persists the consumers, or null to keep them only in memory
   * @param isolated whether this node is cut off from its cluster
   */
  public ConsumerRegistry(@Nullable ConsumerCheckpointer checkpointer, BooleanSupplier isolated) {
    this.checkpointer = checkpointer;
    this.isolated = isolated;
  }

  @Override
  public boolean isIsolated() {
    return isolated.getAsBoolean();
  }

  @Override
  public void onClosed(AbstractConsumer consumer) {
    remove(consumer);
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public boolean isRegistered(AbstractConsumer consumer) {
    return byName.get(id(consumer)) == consumer;
  }

  @Override
  public void onProgress(AbstractConsumer consumer) {
    if (checkpointer != null) {
      checkpointer.progressed(consumer);
    }
  }

  /** Adds a consumer and returns null, or returns the existing consumer with that name. */
  @Nullable AbstractConsumer add(AbstractConsumer consumer) {
    // Index by name last, so that a concurrent removal finds the consumer in both maps.
    if (!consumer.config().isPull()) {
      indexBySubject(consumer);
    }
    AbstractConsumer existing = byName.putIfAbsent(id(consumer), consumer);
    if (existing != null) {
      unindexBySubject(consumer);
    } else {
      changed.accept(consumer);
    }
    return existing;
  }

  /** Sets the listener for added and removed consumers. */
  void onChange(Consumer<AbstractConsumer> listener) {
    changed = listener;
  }

  private void indexBySubject(AbstractConsumer consumer) {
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

  /** Removes a consumer if it is registered. */
  void remove(AbstractConsumer consumer) {
    if (byName.remove(id(consumer), consumer)) {
      unindexBySubject(consumer);
      changed.accept(consumer);
      if (checkpointer != null) {
        checkpointer.ended(consumer);
      }
    }
  }

  private void unindexBySubject(AbstractConsumer consumer) {
    byDeliverSubject.computeIfPresent(
        consumer.config().deliverSubject(),
        (subject, consumers) -> {
          var fewer = new HashSet<>(consumers);
          fewer.remove(consumer);
          return fewer.isEmpty() ? null : Set.copyOf(fewer);
        });
  }

  private static Id id(AbstractConsumer consumer) {
    return new Id(consumer.stream(), consumer.config().name());
  }

  @Nullable AbstractConsumer find(StreamName stream, String name) {
    return byName.get(new Id(stream, name));
  }

  Set<AbstractConsumer> deliveringTo(String subject) {
    return byDeliverSubject.getOrDefault(subject, Set.of());
  }

  /** Returns a stream's consumers, sorted by name. */
  List<AbstractConsumer> of(StreamName stream) {
    var found = new ArrayList<AbstractConsumer>();
    byName.forEach((id, consumer) -> {
      if (id.stream().equals(stream)) {
        found.add(consumer);
      }
    });
    found.sort((a, b) -> a.config().name().compareTo(b.config().name()));
    return found;
  }

  public List<AbstractConsumer> all() {
    return List.copyOf(byName.values());
  }

  void addNames(StreamName stream, Set<String> names) {
    for (Id id : byName.keySet()) {
      if (id.stream().equals(stream)) {
        names.add(id.name());
      }
    }
  }

  public int count() {
    return byName.size();
  }

  /** Closes the consumers of a deleted stream. */
  public void closeAll(StreamName stream) {
    of(stream).stream().filter(each -> !each.config().durable()).forEach(AbstractConsumer::close);
  }

  public void closeAll() {
    all().forEach(AbstractConsumer::close);
  }

  @Override
  public void interestChanged(String pattern) {
    if (Subjects.isLiteral(pattern)) {
      deliveringTo(pattern).forEach(AbstractConsumer::wake);
      return;
    }
    byDeliverSubject.forEach((subject, consumers) -> {
      if (Subjects.matches(pattern, subject)) {
        consumers.forEach(AbstractConsumer::wake);
      }
    });
  }
}
