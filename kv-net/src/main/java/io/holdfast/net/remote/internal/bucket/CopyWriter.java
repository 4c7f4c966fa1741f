package io.holdfast.net.remote.internal.bucket;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.internal.AuthorHeader;
import io.holdfast.net.remote.internal.connection.Transport;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.Reply;
import io.holdfast.net.remote.internal.request.Requester;
import io.holdfast.net.remote.internal.request.StreamJson;
import io.holdfast.net.remote.internal.request.WireErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes copied entries to an empty bucket, many at a time. Each write requires the revision of the
 * one before it, so a retry can neither duplicate nor reorder entries. Not thread-safe.
 */
public final class CopyWriter {
  private static final int WINDOW_ENTRIES = 256;
  private static final int WINDOW_BYTES = 2 << 20;
  private static final int MAX_ATTEMPTS = 5;
  private static final String EXACT_TTL = "Holdfast-TTL";

  /** The headers that controlled the original write. */
  private static final Pattern CONTROL =
      Pattern.compile("Nats-Expected-.*|Nats-Batch-.*|Nats-Msg-Id|Nats-Stream-Source|Holdfast-.*");

  /** A write; {@code entry} is null if it only advances the revision. */
  private record Pending(long revision, @Nullable Entry entry, Transport.Outgoing message) {}

  private final Requester requester;
  private final Bucket target;
  private final boolean keepsRevisions;
  private final Deque<Pending> window = new ArrayDeque<>();
  private long windowBytes;
  private long last;

  public CopyWriter(Requester requester, Bucket target, boolean keepsRevisions) {
    this.requester = requester;
    this.target = target;
    this.keepsRevisions = keepsRevisions;
  }

  /** Adds the next entry, and waits for the server if the window is full. */
  public void add(Entry entry) throws InterruptedException {
    var headers = new ArrayList<String>();
    for (String name : new LinkedHashSet<>(entry.headers().names())) {
      if (!CONTROL.matcher(name).matches()) {
        // Earlier versions report a TTL of less than a second as 0s, which no server accepts.
        entry
            .headers()
            .all(name)
            .forEach(value ->
                headers.addAll(
                    List.of(name, name.equals("Nats-TTL") && value.equals("0s") ? "1s" : value)));
      }
    }
    if (keepsRevisions && entry.ttl().isFinite() && entry.headers().first(EXACT_TTL).isPresent()) {
      headers.addAll(List.of(EXACT_TTL, Long.toString(entry.ttl().nanos() / 1_000_000)));
    }
    if (keepsRevisions) {
      entry
          .headers()
          .first(AuthorHeader.NAME)
          .ifPresent(author -> headers.addAll(List.of(AuthorHeader.NAME, author)));
    }
    headers.addAll(
        keepsRevisions
            ? List.of(
                "Holdfast-Import", last + "/" + entry.revision() + "/" + entry.createdEpochNanos())
            : List.of("Nats-Expected-Last-Sequence", Long.toString(last)));
    last = keepsRevisions ? entry.revision() : last + 1;
    window.add(
        new Pending(
            last,
            entry,
            new Transport.Outgoing(
                StreamJson.keyPrefix(target.name()) + entry.key(), headers, entry.value())));
    windowBytes += entry.value().length();
    if (window.size() >= WINDOW_ENTRIES || windowBytes >= WINDOW_BYTES) {
      flush();
    }
  }

  /**
   * Writes the rest and returns the target's last revision. The source's newest entries may have
   * been removed.
   */
  public long finish(long sourceRevision) throws InterruptedException {
    if (keepsRevisions && sourceRevision > last) {
      window.add(
          new Pending(
              sourceRevision,
              null,
              new Transport.Outgoing(
                  StreamJson.keyPrefix(target.name()) + "_",
                  List.of("Holdfast-Import", last + "/" + sourceRevision),
                  Bytes.EMPTY)));
      last = sourceRevision;
    }
    flush();
    return last;
  }

  private void flush() throws InterruptedException {
    for (int attempt = 1; !window.isEmpty(); attempt++) {
      List<CompletionStage<Reply>> replies = window.stream().map(this::send).toList();
      // Let every write finish first, so that none is still retrying during the next attempt.
      for (CompletionStage<Reply> reply : replies) {
        Waiting.on(reply.handle((result, failure) -> true));
      }
      try {
        for (CompletionStage<Reply> reply : replies) {
          check(window.element(), Waiting.on(reply));
          window.remove();
        }
      } catch (WrongRevisionException
          | IndeterminateException
          | UnavailableException
          | OverloadedException e) {
        if (attempt == MAX_ATTEMPTS) {
          throw e;
        }
        skipStored();
      }
    }
    windowBytes = 0;
  }

  private CompletionStage<Reply> send(Pending write) {
    return requester.send(
        new Call(
            "copy to bucket '" + target.name() + "'",
            Call.Lane.RESERVED,
            Call.Effect.IDEMPOTENT,
            left -> write.message()));
  }

  private void check(Pending write, Reply reply) {
    if (reply.isNoResponders()) {
      throw new UnavailableException("bucket '" + target.name() + "' has no leader or was deleted");
    }
    Entry entry = write.entry();
    if (HoldfastWrites.acknowledged(
            reply, WireErrors.Target.key(target.name(), entry == null ? "" : entry.key()))
        != write.revision()) {
      throw new InvalidArgumentException(
          "the target server did not keep revision " + write.revision() + ": upgrade it");
    }
  }

  /**
   * Drops the writes whose replies were lost. Another client's write at the same revision ends the
   * copy.
   */
  private void skipStored() throws InterruptedException {
    long stored = target.status().lastRevision();
    while (!window.isEmpty() && window.element().revision() <= stored) {
      Pending write = window.remove();
      Entry entry = write.entry();
      if (entry != null
          && target.history(entry.key()).items().stream()
              .noneMatch(found ->
                  found.revision() == write.revision() && found.value().equals(entry.value()))) {
        throw new AlreadyExistsException(
            "bucket '" + target.name() + "' was changed during the copy: stop its writers");
      }
    }
  }
}
