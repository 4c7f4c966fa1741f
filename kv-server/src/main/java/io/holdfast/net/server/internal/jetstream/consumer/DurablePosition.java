package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.StoredConsumer;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.jetstream.consumer.config.AckConfig;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Writes a durable consumer's acknowledged position to the log, with one write in flight. Confined
 * to the consumer's thread.
 */
final class DurablePosition implements ConsumerListener {
  private static final long RETRY_MILLIS = 500;

  private record Confirmation(long position, Reply reply) {}

  private final LocalStore store;
  private final ConsumerRegistry registry;
  private final StoredConsumer definition;
  private final Deque<Confirmation> confirmations = new ArrayDeque<>();
  private long saved;
  private boolean saving;

  DurablePosition(LocalStore store, ConsumerRegistry registry, StoredConsumer stored) {
    this.store = store;
    this.registry = registry;
    this.definition = stored;
    this.saved = stored.position();
  }

  @Override
  public void onClosed(AbstractConsumer consumer) {
    registry.remove(consumer);
    save(consumer);
  }

  @Override
  public boolean isIsolated() {
    return store.isIsolated();
  }

  @Override
  public void onInactive(AbstractConsumer consumer) {
    // The deletion closes the consumer. If it fails, the timer starts again.
    submit(consumer, Command.SetConsumer.Action.DELETE)
        .whenCompleteAsync(
            (outcome, failure) -> {
              consumer.inactivity.cancel();
              consumer.wake();
            },
            consumer.executor());
  }

  @Override
  public void onProgress(AbstractConsumer consumer) {
    if (!saving) {
      save(consumer);
    }
  }

  @Override
  public void confirm(AbstractConsumer consumer, Reply reply) {
    long position = consumer.deliveries.resumePosition().streamSequence();
    if (position <= saved) {
      reply.send(Bytes.EMPTY);
    } else if (reply.subject() != null && confirmations.size() < AckConfig.MAX_PENDING) {
      confirmations.add(new Confirmation(position, reply));
    }
  }

  private void save(AbstractConsumer consumer) {
    long position = consumer.deliveries.resumePosition().streamSequence();
    saving = position > saved;
    if (!saving) {
      return;
    }
    submit(consumer, Command.SetConsumer.Action.UPDATE)
        .whenCompleteAsync(
            (outcome, failure) -> {
              boolean stored = outcome instanceof Outcome.BucketReady;
              if (stored) {
                saved = Math.max(saved, position);
              }
              while (!confirmations.isEmpty() && confirmations.element().position() <= saved) {
                confirmations.remove().reply().send(Bytes.EMPTY);
              }
              if (!consumer.isClosed()) {
                var _ =
                    consumer
                        .executor()
                        .schedule(
                            () -> save(consumer), stored ? 0 : RETRY_MILLIS, TimeUnit.MILLISECONDS);
              }
            },
            consumer.executor());
  }

  private CompletionStage<Outcome> submit(
      AbstractConsumer consumer, Command.SetConsumer.Action action) {
    PendingAcks.Floor floor = consumer.deliveries.resumePosition();
    return store.submit(
        new Command.SetConsumer(
            consumer.stream().bucket(),
            consumer.config().name(),
            action,
            definition.with(Bytes.EMPTY, floor.consumerSequence(), floor.streamSequence())));
  }
}
