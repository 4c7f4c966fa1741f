package io.holdfast.locks.simulation;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.locks.Group;
import io.holdfast.locks.Lease;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Processes grant, renew and revoke leases, and join, leave and observe one group. No lease ends in
 * the store while its holder counts on it, and after the faults every observer sees exactly the
 * members that have not left or died.
 */
final class LeasePlay implements Play {
  private static final String GROUP = "workers";

  private final Fleet fleet;
  private final Set<String> liveKeys = new HashSet<>();
  private final Map<String, Lease> granted = new HashMap<>();
  private final Map<Fleet.Member, Set<String>> views = new LinkedHashMap<>();
  private final Map<Group.Membership, Fleet.Member> memberships = new LinkedHashMap<>();

  LeasePlay(Fleet fleet) {
    this.fleet = fleet;
  }

  @Override
  public void changed(List<Entry> changes) {
    for (Entry entry : changes) {
      if (!entry.isMarker()) {
        liveKeys.add(entry.key());
        continue;
      }
      liveKeys.remove(entry.key());
      Lease lease = granted.remove(entry.key());
      if (lease != null && !lease.safeFor().isZero()) {
        fleet.violations.add("DEADLINE", lease + " ended while safe for " + lease.safeFor());
      }
    }
  }

  @Override
  public CompletableFuture<?> turn(Fleet.Member process) {
    views.computeIfAbsent(process, this::observe);
    return process.engage(fleet.random.nextInt(3) == 0 ? joinOrLeave(process) : lease(process));
  }

  private CompletableFuture<Void> lease(Fleet.Member process) {
    return process
        .leases()
        .grantAsync(fleet.upTo(Duration.ofSeconds(3)).plusSeconds(1))
        .thenCompose(lease -> use(process, lease));
  }

  private CompletableFuture<Void> use(Fleet.Member process, Lease lease) {
    granted.put(lease.ref().key(), lease);
    if (fleet.random.nextBoolean()) {
      lease.keepAlive();
    }
    String key = "attached." + lease.ref().revision();
    return lease
        .putAsync(key, Bytes.EMPTY)
        .thenCompose(revision -> pause(process))
        .thenCompose(paused -> lease.renewAsync())
        .thenCompose(renewed -> pause(process))
        .exceptionally(lost -> null)
        .thenCompose(done -> lease.revokeAsync())
        .thenRun(() -> {
          if (liveKeys.contains(key)) {
            fleet.violations.add("REVOKED", key + " has outlived " + lease);
          }
        });
  }

  private static CompletableFuture<Void> pause(Fleet.Member process) {
    var paused = new CompletableFuture<Void>();
    process.soon(Duration.ofSeconds(1), () -> paused.complete(null));
    return paused;
  }

  private CompletableFuture<Void> joinOrLeave(Fleet.Member process) {
    var own =
        memberships.keySet().stream().filter(m -> memberships.get(m).equals(process)).toList();
    if (own.size() > 1) {
      memberships.remove(own.get(1));
      return own.get(1).leaveAsync();
    }
    return process
        .leases()
        .group(GROUP)
        .joinAsync(Bytes.EMPTY)
        .thenAccept(joined -> memberships.put(joined, process));
  }

  private Set<String> observe(Fleet.Member process) {
    var view = new HashSet<String>();
    process
        .leases()
        .group(GROUP)
        .observe(
            new Group.Observer() {
              @Override
              public void onJoin(Group.Member member) {
                if (!view.add(member.id())) {
                  fleet.violations.add("ALTERNATE", member + " joined twice");
                }
              }

              @Override
              public void onLeave(Group.Member member) {
                if (!view.remove(member.id())) {
                  fleet.violations.add("ALTERNATE", member + " left without joining");
                }
              }
            });
    return view;
  }

  /** Waits for the leases of dead processes to expire. */
  @Override
  public List<CompletableFuture<?>> finale(List<Fleet.Member> living) {
    var expired = new CompletableFuture<Void>();
    fleet.world.time().schedule(Duration.ofSeconds(20), () -> expired.complete(null));
    return List.of(expired);
  }

  @Override
  public void settled(List<Fleet.Member> living) {
    var expected = new HashSet<String>();
    memberships.forEach((membership, process) -> {
      if (living.contains(process)) {
        expected.add(membership.member().id());
      }
    });
    views.forEach((process, view) -> {
      if (living.contains(process) && !view.equals(expected)) {
        fleet.violations.add(
            "MEMBERS", process.process().name() + " sees " + view + ", not " + expected);
      }
    });
  }
}
