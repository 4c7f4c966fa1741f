package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import io.holdfast.net.remote.internal.login.ServerUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of the {@link KnownServers}. Each name has at most one lookup at a time. While that
 * fails or is late, the name's last addresses stand in. Confined to the pool's mailbox.
 */
final class AddressBook {
  private static final Log log = Log.of(AddressBook.class);

  /** Far above any cluster's size. */
  private static final int MAX_ADDRESSES_PER_NAME = 16;

  private static final class Name {
    List<String> addresses = List.of();
    boolean running;
    boolean failed;

    /** When the running lookup began, or the last one ended. */
    long nanos;
  }

  private final PoolContext<?> context;
  private final KnownServers servers;
  private final Map<String, Name> names = new HashMap<>();
  private boolean warned;

  AddressBook(PoolContext<?> context, KnownServers servers) {
    this.context = context;
    this.servers = servers;
  }

  /** Looks up each name whose last answer is older than {@code maxAge}. */
  void refresh(Duration maxAge) {
    List<ServerUrl> urls = servers.all();
    names.keySet().retainAll(urls.stream().map(ServerUrl::host).toList());
    for (ServerUrl url : urls) {
      Name name = names.get(url.host());
      boolean permanent = name != null && url.isAddress() && !name.failed;
      if (name == null || (!name.running && !permanent && context.hasPassed(maxAge, name.nanos))) {
        lookUp(url, names.computeIfAbsent(url.host(), host -> new Name()));
      }
    }
  }

  private void lookUp(ServerUrl url, Name name) {
    name.running = true;
    name.nanos = context.now();
    context
        .factory()
        .resolve(url)
        .whenComplete((found, failure) -> context.onEvent(() -> answered(name, found)));
  }

  private void answered(Name name, @Nullable List<String> found) {
    name.running = false;
    name.nanos = context.now();
    name.failed = found == null;
    if (found != null) {
      name.addresses = found.stream().limit(MAX_ADDRESSES_PER_NAME).toList();
    }
  }

  /** Gives up on the running lookups, whose answers an error may have swallowed. */
  void abandonLookups() {
    names.values().forEach(name -> name.running = false);
  }

  /** Returns all addresses, without those that only repeat where a name leads. */
  List<Endpoint> endpoints() {
    var all = new ArrayList<Endpoint>();
    for (ServerUrl url : servers.all()) {
      Name name = names.get(url.host());
      for (String address : name == null ? List.<String>of() : name.addresses) {
        Endpoint endpoint =
            servers.endpoint(url, address, name != null && (name.running || name.failed));
        if (!url.isAddress() || all.stream().noneMatch(each -> each.key().equals(endpoint.key()))) {
          all.add(endpoint);
        }
      }
    }
    return all;
  }

  /**
   * Returns whether an address may be dialed now. An earlier answer stands in for a lookup only
   * once no lookup is younger than {@code wait}, and only if the client could tell its store from
   * another there.
   */
  boolean mayDial(Endpoint endpoint, Duration wait) {
    return !endpoint.remembered() || (!expectsAnswer(wait) && servers.canVerifyStore());
  }

  /** Returns whether a lookup has been running for less than {@code wait}. */
  boolean expectsAnswer(Duration wait) {
    return names.values().stream()
        .anyMatch(name -> name.running && !context.hasPassed(wait, name.nanos));
  }

  private boolean isLate(ServerUrl url, Duration wait) {
    Name name = names.get(url.host());
    return name != null && (name.failed || (name.running && context.hasPassed(wait, name.nanos)));
  }

  /** Returns whether a later lookup has contradicted a remembered address. */
  boolean isOutdated(Endpoint endpoint) {
    Name name = names.get(endpoint.url().host());
    return endpoint.remembered() && name != null && !name.addresses.contains(endpoint.address());
  }

  /**
   * Warns if no name resolves, and again only after one has. A single name may just belong to a
   * server that is restarting.
   */
  void warnOfFailure(Duration wait) {
    List<ServerUrl> named = servers.all().stream().filter(url -> !url.isAddress()).toList();
    if (named.isEmpty() || !named.stream().allMatch(url -> isLate(url, wait))) {
      warned &= expectsAnswer(wait);
    } else if (!warned) {
      warned = true;
      log.warn(
          "The DNS lookup of host '{}' has failed or is slow, so the client {}; check the name"
              + " service",
          named.get(0).host(),
          servers.canVerifyStore() ? "tries the last known addresses" : "waits for it");
    }
  }

  /** Records why each name without an address has none. */
  void reportUnresolved(FirstFailures failures) {
    for (ServerUrl url : servers.all()) {
      Name name = names.get(url.host());
      if (name != null && name.addresses.isEmpty()) {
        String problem =
            name.running
                ? "could not be resolved in time, check the DNS"
                : "is unknown, check its spelling";
        failures.add(
            url.toString(),
            url.host(),
            new AttemptFailedException(
                AttemptFailedException.Kind.UNAVAILABLE, "host '" + url.host() + "' " + problem));
      }
    }
  }
}
