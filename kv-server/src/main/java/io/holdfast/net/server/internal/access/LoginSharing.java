package io.holdfast.net.server.internal.access;

import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.net.server.internal.access.VerifiedSecretCache.Entry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Copies the {@link VerifiedSecretCache} of the other nodes, so that the clients of a failed node
 * need no hashing to log in here: a hundred hashes take longer than a lease lasts. Wraps the link,
 * and passes on all requests but its own. Thread-safe.
 */
final class LoginSharing implements ClusterLink {
  /** The first byte of a request, apart from those of the routes. */
  private static final int KIND = 64;

  private static final int PAGE_ENTRIES = 1024;

  /**
   * How far a peer's cache has been copied.
   *
   * @param run identifies the start of the peer, which numbers its entries anew
   * @param rules the local rules then, because entries for unknown hashes were dropped
   */
  private record Position(long run, long last, Accounts rules) {}

  private final ClusterLink link;
  private final VerifiedSecretCache cache;
  private final Supplier<Accounts> rules;
  private final long run = ThreadLocalRandom.current().nextLong();
  private final Map<String, Position> positions = new ConcurrentHashMap<>();
  private final Set<String> asking = ConcurrentHashMap.newKeySet();

  LoginSharing(ClusterLink link, VerifiedSecretCache cache, Supplier<Accounts> rules) {
    this.link = link;
    this.cache = cache;
    this.rules = rules;
  }

  /** Asks each peer for its new entries. A failed request is made up for by the next. */
  void poll() {
    Accounts current = rules.get();
    if (current.maxBcryptCost() == 0) {
      return;
    }
    List<String> peers = link.peers();
    positions.keySet().retainAll(peers);
    for (String peer : peers) {
      if (asking.add(peer)) {
        var _ =
            link.send(peer, request(peer, current))
                .thenAccept(response -> positions.put(peer, merge(response, current)))
                .whenComplete((done, failure) -> asking.remove(peer));
      }
    }
  }

  private byte[] request(String peer, Accounts current) {
    Position known = positions.get(peer);
    var out = new BinaryWriter(24);
    out.u8(KIND);
    out.fixed64(known == null ? 0 : known.run());
    out.varint(known != null && known.rules() == current ? known.last() : 0);
    return out.toArray();
  }

  private byte[] answer(byte[] request) {
    var in = new BinaryReader("request for verified logins", ByteBuffer.wrap(request));
    in.u8();
    boolean sameRun = in.fixed64() == run;
    long last = in.varint();
    var page = cache.after(sameRun ? last : 0, PAGE_ENTRIES);
    var out = new BinaryWriter(32);
    out.fixed64(run);
    out.varint(page.last());
    out.list(
        page.entries(),
        entry -> {
          out.bytes(entry.id());
          out.bytes(entry.salt());
          out.bytes(entry.mac());
        });
    return out.toArray();
  }

  private Position merge(byte[] response, Accounts askedWith) {
    var in = new BinaryReader("verified logins", ByteBuffer.wrap(response));
    var position = new Position(in.fixed64(), in.varint(), askedWith);
    in.list(() -> new Entry(in.bytes(), in.bytes(), in.bytes())).stream()
        .filter(entry -> !entry.salt().isEmpty())
        .forEach(cache::add);
    return position;
  }

  @Override
  public void serve(Function<byte[], CompletionStage<byte[]>> handler) {
    link.serve(request ->
        request.length > 0 && request[0] == KIND
            ? CompletableFuture.completedFuture(request).thenApply(this::answer)
            : handler.apply(request));
  }

  @Override
  public String self() {
    return link.self();
  }

  @Override
  public String leader() {
    return link.leader();
  }

  @Override
  public List<String> peers() {
    return link.peers();
  }

  @Override
  public ClusterControl control() {
    return link.control();
  }

  @Override
  public CompletableFuture<byte[]> send(String peer, byte[] request) {
    return link.send(peer, request);
  }
}
