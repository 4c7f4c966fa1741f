package io.holdfast.locks.internal.inspect;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.locks.internal.inspect.LockState.Kind;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a wait chain at one revision, without the mutexes that nobody waits for. Each listing has
 * all tickets and shared locks, and the holders of some mutexes. It is repeated with more mutexes
 * until it has every one that the chain can reach.
 */
public record ChainReader(Bucket bucket, String name) {
  /** If the waits change this often, all mutexes are listed. */
  private static final int MAX_ROUNDS = 3;

  /** Stays below a consumer's limit of filters. */
  private static final int MAX_MUTEXES = 256;

  /** Returns a listing from which {@link LockListing#chain} derives the chain. */
  public CompletionStage<Listing<Entry>> read() {
    return read(Set.of(name), 1);
  }

  private CompletionStage<Listing<Entry>> read(Set<String> mutexes, int round) {
    if (round > MAX_ROUNDS || mutexes.size() > MAX_MUTEXES) {
      return bucket.entriesAsync(LockTable.FILTERS.toArray(String[]::new));
    }
    Stream<String> filters =
        Stream.concat(
            LockTable.FILTERS.stream().filter(filter -> !filter.equals(LockLayout.MUTEXES)),
            mutexes.stream().filter(LockKeys::isValidName).map(mutex -> LockKeys.of(mutex).lock()));
    return bucket
        .entriesAsync(filters.toArray(String[]::new))
        .thenCompose(found -> {
          var table = new LockTable(found.items());
          if (mutexes.containsAll(mutexes(new WaitGraph(table).reachable(table.mutex(name))))) {
            return CompletableFuture.completedStage(found);
          }
          Set<String> more = mutexes(table.locks());
          more.addAll(mutexes);
          return read(more, round + 1);
        });
  }

  private static Set<String> mutexes(Collection<LockState> locks) {
    return locks.stream()
        .filter(lock -> lock.kind() == Kind.MUTEX)
        .map(LockState::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
