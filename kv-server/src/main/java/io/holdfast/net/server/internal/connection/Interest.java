package io.holdfast.net.server.internal.connection;

import io.holdfast.net.server.internal.protocol.Message;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * An immutable snapshot of a subject's receivers: all plain subscriptions and one member of each
 * queue group. Take a new snapshot for each batch of messages.
 */
public final class Interest {
  private final List<Subscription> receivers;

  Interest(List<Subscription> receivers) {
    this.receivers = receivers;
  }

  /** Returns whether there are no receivers. */
  public boolean isEmpty() {
    return receivers.isEmpty();
  }

  /** Returns whether every receiver's backlog is below the high-water mark. */
  public boolean hasRoom() {
    for (Subscription receiver : receivers) {
      if (!receiver.connection().isWritable()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Runs the non-blocking {@code task} when the first backlogged receiver drains or disconnects, or
   * immediately if there is none. Repeated registrations of the same task are merged.
   */
  public void whenRoom(Runnable task) {
    for (Subscription receiver : receivers) {
      if (!receiver.connection().isWritable()) {
        receiver.connection().whenWritable(task);
        return;
      }
    }
    task.run();
  }

  /** Runs the non-blocking {@code task} on a receiver's event loop, after earlier deliveries. */
  public void later(Runnable task) {
    if (!receivers.isEmpty()) {
      receivers.get(0).connection().later(task);
    }
  }

  /** Delivers the message to every receiver without changing its subject. */
  public void deliver(Message message) {
    for (Subscription receiver : receivers) {
      receiver.connection().deliver(receiver, message);
    }
  }

  /** Closes the connections of this node's clients that would not leave it by themselves. */
  public void disconnect() {
    for (Subscription receiver : receivers) {
      if (receiver.connection() instanceof Connection client) {
        client.execute(client::sendWatcherAway);
      }
    }
  }

  List<Subscription> receivers() {
    return receivers;
  }

  /** Selects all plain subscriptions and one random member of each queue group. */
  static Interest among(List<Subscription> matches) {
    boolean queues = false;
    for (Subscription match : matches) {
      queues |= match.queue() != null;
    }
    return new Interest(
        queues ? QueueGroups.choose(matches, ThreadLocalRandom.current()) : matches);
  }
}
