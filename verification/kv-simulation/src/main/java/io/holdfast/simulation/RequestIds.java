package io.holdfast.simulation;

import io.holdfast.kv.internal.MessageId;
import java.util.TreeSet;

/**
 * Numbers a client's writes and tracks the oldest unanswered one. Confined to the simulation
 * thread.
 */
final class RequestIds {
  private final String client;
  private final TreeSet<Long> unanswered = new TreeSet<>();
  private long last;

  RequestIds(String client) {
    this.client = client;
  }

  MessageId.Request next() {
    unanswered.add(++last);
    return new MessageId.Request(client, last, unanswered.first());
  }

  void answered(MessageId id) {
    if (id instanceof MessageId.Request request) {
      unanswered.remove(request.sequence());
    }
  }
}
