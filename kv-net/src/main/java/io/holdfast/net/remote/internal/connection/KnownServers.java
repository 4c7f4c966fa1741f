package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The configured servers, the members that they have advertised, and the order in which to try
 * them. Not thread-safe.
 */
final class KnownServers {
  private static final Log log = Log.of(KnownServers.class);

  /** Far above any cluster's size. Bounds the memory when members keep changing their addresses. */
  private static final int MAX_REMEMBERED = 64;

  private static final long NEVER_REACHED = Long.MAX_VALUE / 2;

  /** What became of the connections to an address. {@code failure} is 0 after a success. */
  private record History(boolean reached, long failure) {}

  private static final History UNTRIED = new History(false, 0);

  private final List<ServerUrl> configured;
  private final Map<String, ServerUrl> advertised = new LinkedHashMap<>();
  private final Map<String, History> histories = new LinkedHashMap<>();
  private final Map<String, List<String>> lastAddresses = new LinkedHashMap<>();
  private final boolean verifiesHostNames;
  private boolean warnedOfDns;
  private List<ServerUrl> nodes = List.of();
  private StoreId store = StoreId.UNKNOWN;
  private boolean atOwnStore;
  private @Nullable ServerIdentity identity;

  /** The most members that the cluster has advertised at once. */
  private int clusterSize;

  /** The host name by which a configured server was last reached, or empty. */
  private String dialledName = "";

  private long failures;

  KnownServers(List<ServerUrl> configured, boolean verifiesHostNames) {
    this.configured = configured;
    this.verifiesHostNames = verifiesHostNames;
  }

  List<ServerUrl> all() {
    var all = new ArrayList<>(configured);
    all.addAll(advertised.values());
    return all;
  }

  boolean isConfigured(ServerUrl url) {
    return configured.stream().anyMatch(url::isSameServer);
  }

  /** Returns the most members that the cluster has advertised at once. */
  int nodes() {
    return clusterSize;
  }

  /** Returns whether {@code url} is that of one member among several, and not a load balancer's. */
  boolean isNode(ServerUrl url) {
    return nodes.size() > 1 && nodes.stream().anyMatch(url::isSameServer);
  }

  /** Returns an address of a server, with what the client must verify there. */
  Endpoint endpoint(ServerUrl url, String address) {
    return isConfigured(url)
        ? new Endpoint(url, address, true, null, "", false)
        : new Endpoint(url, address, false, identity, url.isAddress() ? dialledName : "", false);
  }

  /** Records the answer to a lookup, which replaces the earlier one. */
  void resolved(ServerUrl url, List<String> addresses) {
    if (!url.isAddress()) {
      remember(lastAddresses, url.host(), addresses);
    }
  }

  /** Returns where a name last led. Before the first connection, nothing could be verified. */
  List<Endpoint> remembered(ServerUrl url) {
    return identity == null
        ? List.of()
        : lastAddressesOf(url).stream()
            .map(address -> new Endpoint(url, address, isConfigured(url), identity, "", true))
            .toList();
  }

  private List<String> lastAddressesOf(ServerUrl url) {
    return lastAddresses.getOrDefault(url.host(), List.of());
  }

  /** Returns whether a later lookup has contradicted a remembered address. */
  boolean isOutdated(Endpoint endpoint) {
    return endpoint.remembered() && !lastAddressesOf(endpoint.url()).contains(endpoint.address());
  }

  /** Returns whether the client could tell its own store from another at a reused address. */
  boolean canVerifyStore() {
    return identity != null
        && (!identity.id().isEmpty()
            || (verifiesHostNames
                && ((identity.hasPeers() && !identity.name().isEmpty())
                    || store.isDurableStandalone())));
  }

  /** Warns once, until the client has connected through a lookup again. */
  void warnOfDns(ServerUrl url) {
    if (!warnedOfDns) {
      warnedOfDns = true;
      log.warn(
          "The DNS lookup of host '{}' has failed or is slow, so the client {}; check the name"
              + " service",
          url.host(),
          canVerifyStore() ? "tries the last known addresses" : "waits for it");
    }
  }

  /** Returns the URL of an advertised {@code HOST:PORT}, or empty if that is malformed. */
  Optional<ServerUrl> urlOf(String address) {
    try {
      ServerUrl url = configured.get(0).sibling(address);
      return Optional.of(configured.stream().filter(url::isSameServer).findFirst().orElse(url));
    } catch (InvalidArgumentException malformed) {
      return Optional.empty();
    }
  }

  /** Records what the server in use reports. A new cluster replaces the members of the old one. */
  void learn(Health health, ServerConnection connection) {
    if (isOtherStore(health)) {
      log.warn(
          "{} is another store than the one used so far: {} instead of {}. Unless the store was"
              + " replaced on purpose, correct the URLs or their DNS records, because both stores can"
              + " grant the same lock",
          connection.endpoint().url(),
          health.store().describe(),
          store.describe());
    }
    ServerIdentity now = connection.identity();
    boolean same = isSameCluster(health) && (identity == null || identity.admits(now));
    if (!same) {
      advertised.clear();
      clusterSize = 0;
    }
    // A node of an older version says less about the same cluster.
    if (!same || identity == null || identity.id().isEmpty() || !now.id().isEmpty()) {
      identity = now;
    }
    atOwnStore = health.store().isKnown();
    if (atOwnStore) {
      store = health.store();
    }
    Endpoint endpoint = connection.endpoint();
    if (endpoint.configured() && !endpoint.url().isAddress()) {
      dialledName = endpoint.url().host();
    }
    learn(connection.advertised());
  }

  /**
   * Records the advertised members. Others are forgotten only if these are a majority, because the
   * server may be the one that is cut off.
   */
  void learn(List<String> members) {
    clusterSize = Math.max(clusterSize, members.size());
    if (members.size() > clusterSize / 2) {
      advertised.keySet().retainAll(members);
      nodes = members.stream().distinct().flatMap(member -> urlOf(member).stream()).toList();
    }
    for (String member : members) {
      urlOf(member)
          .filter(url -> !isConfigured(url))
          .ifPresent(url -> remember(advertised, member, url));
    }
  }

  /**
   * Returns whether a server may be used. An advertised address can lead to an unrelated server,
   * for example from the other end of a tunnel.
   */
  boolean isTrusted(Endpoint endpoint, Health health) {
    if (endpoint.remembered()) {
      return !isOutdated(endpoint) && store.matches(health.store());
    }
    return endpoint.configured() || isSameCluster(health);
  }

  boolean isOtherStore(Health health) {
    return store.differsFrom(health.store());
  }

  /** Returns false if the server in use names no store, like an empty node that waits to join. */
  boolean isAtOwnStore() {
    return atOwnStore;
  }

  private boolean isSameCluster(Health health) {
    StoreId other = health.store();
    return !store.isKnown() || !other.isKnown() || store.cluster().equals(other.cluster());
  }

  void succeeded(Endpoint endpoint) {
    if (endpoint.remembered()) {
      warnOfDns(endpoint.url());
    } else if (!endpoint.url().isAddress()) {
      warnedOfDns = false;
    }
    remember(histories, endpoint.key(), new History(true, 0));
  }

  void failed(Endpoint endpoint) {
    remember(histories, endpoint.key(), new History(history(endpoint).reached(), ++failures));
  }

  /** Returns whether the client may have no route to the address. */
  boolean isUnproven(Endpoint endpoint) {
    return !endpoint.configured() && !history(endpoint).reached();
  }

  /** Returns whether an advertised address has been tried, but never reached. */
  boolean isUnreachable(Endpoint endpoint) {
    return isUnproven(endpoint) && history(endpoint).failure() != 0;
  }

  /**
   * Returns the position in the order of attempts: configured servers, advertised ones, those that
   * failed with the latest last, and finally advertised ones that have only ever failed.
   */
  long rank(Endpoint endpoint) {
    long failure = history(endpoint).failure();
    if (failure == 0) {
      return endpoint.configured() ? -1 : 0;
    }
    return isUnproven(endpoint) ? NEVER_REACHED + failure : failure;
  }

  private History history(Endpoint endpoint) {
    return histories.getOrDefault(endpoint.key(), UNTRIED);
  }

  private static <V> void remember(Map<String, V> map, String key, V value) {
    map.remove(key);
    map.put(key, value);
    if (map.size() > MAX_REMEMBERED) {
      map.remove(map.keySet().iterator().next());
    }
  }
}
