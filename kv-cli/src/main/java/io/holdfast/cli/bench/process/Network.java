package io.holdfast.cli.bench.process;

import io.holdfast.kv.UnavailableException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The path between a benchmark's processes. Servers listen on {@value #DIRECT}. With a delay, all
 * others reach them through a proxy on the same port of {@value #DELAYED}. Thread-safe.
 */
public final class Network implements AutoCloseable {
  /** The address on which servers listen. */
  public static final String DIRECT = "127.0.0.1";

  /** The address of the proxies. */
  public static final String DELAYED = "127.0.0.2";

  private final Duration delay;
  private final Map<Integer, DelayProxy> proxies = new HashMap<>();

  public Network(Duration delay) {
    this.delay = delay;
  }

  public boolean isDelayed() {
    return !delay.isZero();
  }

  /** Returns the {@code HOST:PORT} at which other processes reach a server's port. */
  public synchronized String route(int port) {
    if (!isDelayed()) {
      return DIRECT + ":" + port;
    }
    proxies.computeIfAbsent(port, this::proxy);
    return DELAYED + ":" + port;
  }

  @SuppressWarnings("AddressSelection") // Both are literal addresses.
  private DelayProxy proxy(int port) {
    try {
      return new DelayProxy(
          new InetSocketAddress(DELAYED, port), new InetSocketAddress(DIRECT, port), delay);
    } catch (IOException e) {
      throw new UnavailableException(
          "cannot delay traffic through %s:%s: %s; add that address to the loopback interface"
              .formatted(DELAYED, port, e.getMessage()),
          e);
    }
  }

  @Override
  public synchronized void close() {
    proxies.values().forEach(DelayProxy::close);
    proxies.clear();
  }
}
