package io.holdfast.compatibility;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Leases;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A lease with a key, and a group with a member. Uses only the API of the third release. */
final class StoredLeases {
  private StoredLeases() {}

  /** The client stays open, because closing it would revoke the leases. */
  static void write(KeyValueStore store, String name) throws InterruptedException {
    Duration day = Duration.ofDays(1);
    Leases leases = Leases.on(store, options -> options.leaseTtl(day).owner("writer"));
    leases.grant(day).put(name, Bytes.utf8("ends with the lease"));
    leases.group(name).join(Bytes.utf8("address"));
  }

  static List<String> describe(KeyValueStore store, String name) throws InterruptedException {
    var lines = new ArrayList<String>();
    Entry key = store.bucket(Leases.BUCKET).get(name).orElseThrow();
    lines.add("leased key " + key.value().utf8() + " " + key.owner());
    try (var leases = Leases.on(store)) {
      var member = leases.group(name).members().get(0);
      lines.add("member " + member.id() + " " + member.owner() + " " + member.value().utf8());
    }
    return lines;
  }
}
