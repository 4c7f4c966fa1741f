package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import io.holdfast.net.remote.internal.login.ServerUrl;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The configured servers, the members that they have advertised, and what identifies their cluster.
 * Not thread-safe.
 */
final class KnownServers {
  /** Far above any cluster's size. Bounds the memory when members keep changing their addresses. */
  private static final int MAX_REMEMBERED = 64;

  private final List<ServerUrl> configured;
  private final Map<String, ServerUrl> advertised = new LinkedHashMap<>();
  private final boolean verifiesHostNames;
  private final StoreGuard guard;
  private List<ServerUrl> nodes = List.of();
  private @Nullable ServerIdentity identity;

  /** The most members that the cluster has advertised at once. */
  private int clusterSize;

  /** The host name by which a configured server was last reached, or empty. */
  private String dialledName = "";

  KnownServers(List<ServerUrl> configured, boolean verifiesHostNames, StoreGuard guard) {
    this.guard = guard;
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

  /** Returns whether {@code url} is that of one member among several, and not a load balancer's. */
  boolean isNode(ServerUrl url) {
    return nodes.size() > 1 && nodes.stream().anyMatch(url::isSameServer);
  }

  /**
   * Returns an address of a server, with what the client must verify there.
   *
   * @param remembered whether the address is from an earlier lookup
   */
  Endpoint endpoint(ServerUrl url, String address, boolean remembered) {
    boolean own = isConfigured(url);
    String alias = !own && url.isAddress() ? dialledName : "";
    return new Endpoint(url, address, own, own && !remembered ? null : identity, alias, remembered);
  }

  /** Returns whether the client could tell its own store from another at a reused address. */
  boolean canVerifyStore() {
    return identity != null
        && (!identity.id().isEmpty()
            || (verifiesHostNames
                && ((identity.hasPeers() && !identity.name().isEmpty())
                    || guard.store().isDurableStandalone())));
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
  void learn(Health health, ServerIdentity now, Endpoint endpoint) {
    boolean same = isSameCluster(health) && (identity == null || identity.admits(now));
    if (!same) {
      advertised.clear();
      clusterSize = 0;
    }
    // A node of an older version says less about the same cluster.
    if (!same || identity == null || identity.id().isEmpty() || !now.id().isEmpty()) {
      identity = now;
    }
    guard.adopt(health.store());
    if (endpoint.configured() && !endpoint.url().isAddress()) {
      dialledName = endpoint.url().host();
    }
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
      return guard.store().matches(health.store());
    }
    return endpoint.configured() || isSameCluster(health);
  }

  boolean isOtherStore(Health health) {
    return guard.store().differsFrom(health.store());
  }

  private boolean isSameCluster(Health health) {
    StoreId store = guard.store();
    StoreId other = health.store();
    return !store.isKnown() || !other.isKnown() || store.cluster().equals(other.cluster());
  }

  private static <V> void remember(Map<String, V> map, String key, V value) {
    map.remove(key);
    map.put(key, value);
    if (map.size() > MAX_REMEMBERED) {
      map.remove(map.keySet().iterator().next());
    }
  }
}
