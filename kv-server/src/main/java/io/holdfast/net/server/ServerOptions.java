package io.holdfast.net.server;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.tls.TlsOptions;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@code NatsServer}. Create them with {@link #builder}.
 *
 * @param host the host name or address to listen on
 * @param port the port to listen on, or 0 for any free port
 * @param serverName the name reported to clients
 * @param insecure whether a non-loopback host is allowed without authentication or TLS
 * @param access the users and their permissions
 * @param tls the TLS settings, or null for no TLS
 * @param maxPayload the maximum size of a message's headers and body, in bytes
 * @param maxControlLine the maximum length of a control line, in bytes
 * @param maxConnections the maximum number of clients
 * @param maxPerAddress the maximum number of clients from one address
 * @param maxSubscriptions the maximum number of subscriptions per client
 * @param maxPendingBytes the backlog at which a slow client is disconnected
 * @param writeDeadline how long a client with a backlog may read nothing before it is disconnected
 * @param pingInterval the idle time before a ping, at most 20 s for Holdfast's own client; two
 *     unanswered pings disconnect the client
 * @param maxReplicas the highest replica count that a bucket may request; a larger cluster raises
 *     it to its size
 * @param ioThreads the number of event loops
 * @param consumers the file that persists consumers across restarts, or null for none
 * @param meters the registry for connection and traffic metrics, or null for none
 * @param clusterName the cluster name that a cluster node reports to clients
 */
public record ServerOptions(
    String host,
    int port,
    String serverName,
    boolean insecure,
    AccessRules access,
    @Nullable TlsOptions tls,
    int maxPayload,
    int maxControlLine,
    int maxConnections,
    int maxPerAddress,
    int maxSubscriptions,
    long maxPendingBytes,
    Duration writeDeadline,
    Duration pingInterval,
    int maxReplicas,
    int ioThreads,
    @Nullable Path consumers,
    @Nullable MeterRegistry meters,
    String clusterName) {

  /**
   * Validates the settings.
   *
   * @throws InvalidArgumentException if a value is out of range
   */
  public ServerOptions {
    check(!host.isBlank(), "host is empty; specify an address of this machine");
    check(port >= 0 && port <= 65_535, "port must be 0 to 65535, got " + port);
    check(maxPayload >= 1024, "max payload must be at least 1024 bytes, got " + maxPayload);
    check(
        maxControlLine >= 512,
        "max control line must be at least 512 bytes, got " + maxControlLine);
    check(maxConnections >= 1, "max connections must be positive, got " + maxConnections);
    check(maxPerAddress >= 1, "max connections per address must be positive, got " + maxPerAddress);
    check(maxSubscriptions >= 1, "max subscriptions must be positive, got " + maxSubscriptions);
    check(
        maxPendingBytes >= 2L * maxPayload,
        "max pending bytes must be at least twice the max payload, got " + maxPendingBytes);
    check(
        writeDeadline.compareTo(Duration.ofMillis(10)) >= 0,
        "write deadline must be at least 10 ms, got " + DurationText.of(writeDeadline));
    check(
        pingInterval.compareTo(Duration.ofMillis(10)) >= 0,
        "ping interval must be at least 10 ms, got " + DurationText.of(pingInterval));
    check(maxReplicas >= 1, "max replicas must be positive, got " + maxReplicas);
    check(ioThreads >= 1, "I/O threads must be positive, got " + ioThreads);
  }

  private static void check(boolean holds, String message) {
    if (!holds) {
      throw new InvalidArgumentException("server options: " + message);
    }
  }

  /** {@return a builder with default settings, which listen on 127.0.0.1:4222} */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder of {@link ServerOptions}. Not thread-safe. */
  public static final class Builder {
    private String host = "127.0.0.1";
    private int port = 4222;
    private String serverName = "holdfast";
    private String clusterName = "holdfast";
    private boolean insecure;
    private AccessRules access = AccessRules.OPEN;
    private @Nullable TlsOptions tls;
    private int maxPayload = 1024 * 1024;
    private int maxControlLine = 4096;
    private int maxConnections = 4096;
    private int maxPerAddress = Integer.MAX_VALUE;
    private int maxSubscriptions = 65_536;
    private long maxPendingBytes = 64L * 1024 * 1024;
    private Duration writeDeadline = Duration.ofSeconds(10);
    private Duration pingInterval = Duration.ofMinutes(2);
    private int maxReplicas = 1;
    private int ioThreads = Math.min(4, Runtime.getRuntime().availableProcessors());

    private @Nullable Path consumers;
    private @Nullable MeterRegistry meters;

    private Builder() {}

    /**
     * Sets the host to listen on.
     *
     * @param nameOrAddress a local host name or address; the default is 127.0.0.1
     * @return this builder
     */
    public Builder host(String nameOrAddress) {
      host = nameOrAddress;
      return this;
    }

    /**
     * Sets the port to listen on.
     *
     * @param number the port, or 0 for any free port; the default is 4222
     * @return this builder
     */
    public Builder port(int number) {
      port = number;
      return this;
    }

    /**
     * Sets the server name reported to clients.
     *
     * @param name the name; the default is {@code holdfast}
     * @return this builder
     */
    public Builder serverName(String name) {
      serverName = name;
      return this;
    }

    /**
     * Sets the cluster name that a cluster node reports to clients.
     *
     * @param name the name; the default is {@code holdfast}
     * @return this builder
     */
    public Builder clusterName(String name) {
      clusterName = name;
      return this;
    }

    /**
     * Allows a non-loopback host without authentication or TLS. Use only on a trusted network.
     *
     * @param accepted whether to allow it; the default is false
     * @return this builder
     */
    public Builder insecure(boolean accepted) {
      insecure = accepted;
      return this;
    }

    /**
     * Sets the users and their permissions.
     *
     * @param rules the rules; the default is {@link AccessRules#OPEN}
     * @return this builder
     */
    public Builder access(AccessRules rules) {
      access = rules;
      return this;
    }

    /**
     * Configures TLS for client connections.
     *
     * @param files the settings, or null (the default) for no TLS
     * @return this builder
     */
    public Builder tls(@Nullable TlsOptions files) {
      tls = files;
      return this;
    }

    /**
     * Limits the size of a message's headers and body.
     *
     * @param bytes the limit, at least 1024; the default is 1 MiB
     * @return this builder
     */
    public Builder maxPayload(int bytes) {
      maxPayload = bytes;
      return this;
    }

    /**
     * Limits the length of a protocol control line.
     *
     * @param bytes the limit, at least 512; the default is 4096
     * @return this builder
     */
    public Builder maxControlLine(int bytes) {
      maxControlLine = bytes;
      return this;
    }

    /**
     * Limits the number of connected clients.
     *
     * @param clients the positive limit; the default is 4096
     * @return this builder
     */
    public Builder maxConnections(int clients) {
      maxConnections = clients;
      return this;
    }

    /**
     * Limits the number of clients from one IP address.
     *
     * @param clients the positive limit; by default only {@link #maxConnections} applies
     * @return this builder
     */
    public Builder maxPerAddress(int clients) {
      maxPerAddress = clients;
      return this;
    }

    /**
     * Limits the number of subscriptions per client.
     *
     * @param perClient the positive limit; the default is 65,536
     * @return this builder
     */
    public Builder maxSubscriptions(int perClient) {
      maxSubscriptions = perClient;
      return this;
    }

    /**
     * Sets the backlog at which a slow client is disconnected.
     *
     * @param bytes the limit, at least twice the maximum payload; the default is 64 MiB
     * @return this builder
     */
    public Builder maxPendingBytes(long bytes) {
      maxPendingBytes = bytes;
      return this;
    }

    /**
     * Sets how long a client with a backlog may read nothing before it is disconnected.
     *
     * @param longest the timeout, at least 10 ms; the default is 10 seconds
     * @return this builder
     */
    public Builder writeDeadline(Duration longest) {
      writeDeadline = longest;
      return this;
    }

    /**
     * Sets the idle time after which a client is pinged. Two unanswered pings disconnect it.
     *
     * @param silence the interval, at least 10 ms; the default is 2 minutes
     * @return this builder
     */
    public Builder pingInterval(Duration silence) {
      pingInterval = silence;
      return this;
    }

    /**
     * Sets the highest replica count that a bucket may request. A larger cluster raises it to its
     * size.
     *
     * @param nodes the positive limit; the default is 1
     * @return this builder
     */
    public Builder maxReplicas(int nodes) {
      maxReplicas = nodes;
      return this;
    }

    /**
     * Persists consumers across restarts. By default they are kept only in memory.
     *
     * @param file the file to use; its directory is created if necessary and must not be shared
     *     with another server
     * @return this builder
     */
    public Builder consumers(Path file) {
      consumers = file;
      return this;
    }

    /**
     * Sets the number of event loops.
     *
     * @param threads the positive count; the default is the number of processors, up to 4
     * @return this builder
     */
    public Builder ioThreads(int threads) {
      ioThreads = threads;
      return this;
    }

    /**
     * Enables connection and traffic metrics, which are off by default.
     *
     * @param registry the registry; its gauges can describe only one server
     * @return this builder
     */
    public Builder meters(MeterRegistry registry) {
      meters = registry;
      return this;
    }

    /**
     * Builds the options.
     *
     * @return immutable options with the current settings
     * @throws InvalidArgumentException if a value is out of range
     */
    public ServerOptions build() {
      return new ServerOptions(
          host,
          port,
          serverName,
          insecure,
          access,
          tls,
          maxPayload,
          maxControlLine,
          maxConnections,
          maxPerAddress,
          maxSubscriptions,
          maxPendingBytes,
          writeDeadline,
          pingInterval,
          maxReplicas,
          ioThreads,
          consumers,
          meters,
          clusterName);
    }
  }
}
