package io.holdfast.net.server.internal.jetstream.publish;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Republish;
import io.holdfast.kv.internal.SubjectTransform;
import io.holdfast.kv.internal.engine.table.Republication;
import io.holdfast.kv.internal.engine.table.RepublishListener;
import io.holdfast.net.server.internal.connection.Interest;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.wire.ClusterView;
import io.holdfast.net.server.internal.jetstream.wire.EntryMessage;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.protocol.Message;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers republished entries to this node's subscribers and, on the leader, to queue groups.
 * Confined to the apply thread. Costs one lookup per entry if there is no subscriber.
 */
public final class Republisher implements RepublishListener {
  private final Router router;
  private final BooleanSupplier servesQueues;

  /** The last rule seen, whose parsed form is cached in {@code transform}. */
  private @Nullable Republish rule;

  private @Nullable SubjectTransform transform;

  public Republisher(Router router, ClusterView cluster) {
    this.servesQueues = cluster::isLeader;
    this.router = router;
  }

  @Override
  public void republished(Republication republication) {
    Entry entry = republication.entry();
    var stream = new StreamName(entry.bucket().name());
    SubjectTransform mapping = mapping(republication.rule());
    String subject = mapping == null ? null : mapping.apply(stream.prefix() + entry.key());
    if (subject == null) {
      return;
    }
    Interest interest = router.replicatedInterest(subject, servesQueues);
    if (interest.isEmpty()) {
      return;
    }
    boolean headersOnly = republication.rule().headersOnly();
    String lines = "\r\nNats-Last-Sequence: " + republication.previousRevision();
    if (headersOnly) {
      lines += "\r\nNats-Msg-Size: " + entry.value().length();
    }
    Headers headers =
        EntryMessage.directHeaders(stream, entry, EntryMessage.headers(entry).block(), lines);
    Bytes body = headersOnly ? Bytes.EMPTY : entry.value();
    interest.deliver(new Message(subject, null, headers.block(), body));
  }

  private @Nullable SubjectTransform mapping(Republish requested) {
    if (!requested.equals(rule)) {
      rule = requested;
      transform = transform(requested);
    }
    return transform;
  }

  /** Returns null for an unsupported mapping, which another release may have stored. */
  private static @Nullable SubjectTransform transform(Republish rule) {
    try {
      return SubjectTransform.of(rule.source(), rule.destination());
    } catch (InvalidArgumentException e) {
      return null;
    }
  }
}
