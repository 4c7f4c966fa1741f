package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.LeaseKeeper;
import java.time.Duration;
import java.util.List;

/** A lease that owns a lock, and is about to expire. */
final class KeptLease {
  static final Duration TTL = Duration.ofMillis(200);

  final ManualTime time = new ManualTime();
  final Bucket bucket = Races.newBucket(time);
  private final LeaseRef lease;

  KeptLease() {
    var created = bucket.createAsync("lease", Bytes.utf8("alive"), WriteOptions.DEFAULT.ttl(TTL));
    lease = new LeaseRef("lease", Races.join(created));
    Races.join(bucket.createAsync("lock", Bytes.utf8("held"), WriteOptions.DEFAULT.ownedBy(lease)));
    time.advance(TTL.minusMillis(1));
  }

  String keepAlive() {
    var renewals = List.of(new LeaseKeeper.Renewal(lease, Ttl.of(TTL), 0));
    var result = Races.join(((LeaseKeeper) bucket).keepAlive(renewals, true));
    return result.refused().isEmpty() ? "renewed" : "refused";
  }

  String stored() {
    return Races.value(bucket, "lease") + " " + Races.value(bucket, "lock");
  }
}
