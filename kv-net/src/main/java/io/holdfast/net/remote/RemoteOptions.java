package io.holdfast.net.remote;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.internal.wire.Subjects;
import io.holdfast.net.remote.internal.connection.ConnectionSettings;
import io.holdfast.net.remote.internal.login.ClientCredentials;
import io.holdfast.net.remote.internal.login.ServerUrl;
import io.holdfast.net.tls.ClientTls;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The connection, timeout and retry settings of a {@link RemoteStore}. Create them with {@link
 * #to}. Immutable. {@code toString} omits credentials.
 */
public final class RemoteOptions {
  /**
   * The maximum request timeout. Servers deduplicate requests for 2 minutes, so a later retry could
   * be applied twice.
   */
  public static final Duration LONGEST_REQUEST_TIMEOUT = Duration.ofSeconds(60);

  /** The limit for all other durations. A larger value probably has the wrong unit. */
  private static final Duration MAX_TIME = Duration.ofHours(1);

  private final Builder values;

  private RemoteOptions(Builder values) {
    this.values = values;
  }

  /**
   * Creates a builder for the given servers.
   *
   * @param urls one or more nodes of the same cluster, such as {@code nats://127.0.0.1:4222}, as
   *     separate arguments or separated by commas; they are tried in random order
   * @return a builder with default settings
   * @throws InvalidArgumentException if there is no URL or one is malformed
   */
  public static Builder to(String... urls) {
    if (urls.length == 0) {
      throw new InvalidArgumentException(
          "no server specified: give at least one URL such as nats://127.0.0.1:4222");
    }
    return new Builder(
        Arrays.stream(urls).flatMap(list -> ServerUrl.listOf(list).stream()).toList());
  }

  /** {@return the server URLs as given, including any credentials} */
  public List<String> urls() {
    return values.servers.stream().map(ServerUrl::text).toList();
  }

  /** Returns the comma-separated URLs with credentials masked. */
  String redactedUrls() {
    return String.join(",", values.servers.stream().map(ServerUrl::toString).toList());
  }

  /** {@return the connection name reported to servers} */
  public String connectionName() {
    return values.connectionName;
  }

  /** {@return the scheduler for callbacks and timers, or empty if the store creates its own} */
  public Optional<Scheduler> scheduler() {
    return Optional.ofNullable(values.scheduler);
  }

  /** {@return the timeout of a call, including retries} */
  public Duration requestTimeout() {
    return values.requestTimeout;
  }

  /** {@return how long to wait for a reply before retrying} */
  public Duration attemptTimeout() {
    return values.attemptTimeout;
  }

  /** {@return the timeout for connecting to a server} */
  public Duration connectTimeout() {
    return values.connectTimeout;
  }

  /** {@return the delay before the first retry or reconnect} */
  public Duration firstBackoff() {
    return values.firstBackoff;
  }

  /** {@return the maximum delay between retries or reconnects} */
  public Duration longestBackoff() {
    return values.longestBackoff;
  }

  /** {@return the maximum number of concurrent requests} */
  public int maxInFlight() {
    return values.maxInFlight;
  }

  /** {@return the circuit breaker settings} */
  public BreakerOptions breaker() {
    return values.breaker;
  }

  /** {@return the interval of heartbeats on an idle watch} */
  public Duration watchHeartbeat() {
    return values.watchHeartbeat;
  }

  /**
   * {@return whether the client connects to the Raft leader even if its URL is not listed}
   *
   * @see Builder#preferLeader
   */
  public boolean prefersLeader() {
    return values.preferLeader;
  }

  /** {@return whether the client ever leaves a working connection for the Raft leader} */
  public boolean followsLeader() {
    return values.preferLeader || (!values.ignoreLeader && urls().size() > 1);
  }

  /** {@return the JetStream domain, or empty for that of the connected server} */
  public Optional<String> jetStreamDomain() {
    return Optional.ofNullable(values.domain);
  }

  /** {@return whether a failed first connection is retried in the background} */
  public boolean connectsInBackground() {
    return values.connectInBackground;
  }

  /** {@return the registry for the client's meters, if any} */
  public Optional<MeterRegistry> meters() {
    return Optional.ofNullable(values.meters);
  }

  /** Creates the settings of a connection, which include the secrets that no getter exposes. */
  static ConnectionSettings settingsOf(RemoteOptions options) {
    Optional<SSLContext> tls = options.tls();
    return new ConnectionSettings(
        options,
        options.values.servers,
        options.redactedUrls(),
        options.login(),
        tls,
        options.values.tlsFirst,
        tls.isPresent() && !options.values.customTls);
  }

  /** Returns the configured credentials, or else those of the first URL that has any. */
  Optional<ClientCredentials> login() {
    return Optional.ofNullable(values.login)
        .or(() -> values.servers.stream().flatMap(server -> server.login().stream()).findFirst());
  }

  /** Returns the configured TLS context, the default one if a URL requires TLS, or empty. */
  Optional<SSLContext> tls() {
    SSLContext context = values.tls;
    return context == null && values.servers.stream().anyMatch(ServerUrl::encrypted)
        ? Optional.of(ClientTls.SYSTEM.context())
        : Optional.ofNullable(context);
  }

  @Override
  public String toString() {
    return "RemoteOptions[" + redactedUrls() + " as " + values.connectionName + "]";
  }

  /**
   * The settings of the circuit breaker, which fails calls immediately while the server is
   * unresponsive.
   *
   * <p>Lease renewals, lock releases and watch maintenance bypass it. A reply that rejects a
   * request does not count as a failure.
   *
   * @param window the number of recent calls to evaluate, 1 to {@link #WIDEST_WINDOW}
   * @param failurePercent the percentage of unanswered calls that opens the breaker, 1 to 100
   * @param openFor how long the breaker stays open before allowing up to three trial calls;
   *     positive and at most one hour
   */
  public record BreakerOptions(int window, int failurePercent, Duration openFor) {
    /** The maximum window size, in calls. */
    public static final int WIDEST_WINDOW = 10_000;

    /** The default: opens for two seconds when half of the last 20 calls were unanswered. */
    public static final BreakerOptions DEFAULT = new BreakerOptions(20, 50, Duration.ofSeconds(2));

    /**
     * Validates the settings.
     *
     * @throws InvalidArgumentException if a value is out of range
     */
    public BreakerOptions {
      boolean counts =
          window >= 1 && window <= WIDEST_WINDOW && failurePercent >= 1 && failurePercent <= 100;
      if (!counts || !positive(openFor) || openFor.compareTo(MAX_TIME) > 0) {
        throw new InvalidArgumentException(
            "circuit breaker needs a window of 1 to 10000 calls, 1 to 100 percent and a "
                + "positive time of at most an hour, got "
                + window
                + ", "
                + failurePercent
                + ", "
                + DurationText.of(openFor));
      }
    }
  }

  private static boolean positive(Duration duration) {
    return !duration.isNegative() && !duration.isZero();
  }

  /** A builder of {@link RemoteOptions}. Not thread-safe. */
  public static final class Builder implements Cloneable {
    private final List<ServerUrl> servers;
    private String connectionName = "holdfast";
    private @Nullable Scheduler scheduler;
    private Duration requestTimeout = Duration.ofSeconds(5);
    private Duration attemptTimeout = Duration.ofMillis(1500);
    private Duration connectTimeout = Duration.ofSeconds(5);
    private Duration firstBackoff = Duration.ofMillis(50);
    private Duration longestBackoff = Duration.ofSeconds(2);
    private int maxInFlight = 4096;
    private BreakerOptions breaker = BreakerOptions.DEFAULT;
    private Duration watchHeartbeat = Duration.ofSeconds(2);
    private @Nullable ClientCredentials login;
    private @Nullable SSLContext tls;
    private boolean tlsFirst;
    private boolean customTls;
    private boolean preferLeader;
    private boolean ignoreLeader;
    private @Nullable String domain;
    private boolean connectInBackground;
    private @Nullable MeterRegistry meters;

    private Builder(List<ServerUrl> servers) {
      this.servers = servers;
    }

    /**
     * Sets the name used for this connection on the server, in thread names and in metrics.
     *
     * @param name the name; the default is {@code holdfast}
     * @return this builder
     */
    public Builder connectionName(String name) {
      connectionName = name;
      return this;
    }

    /**
     * Sets the scheduler for callbacks and timers. By default the store creates and closes its own.
     *
     * @param callers the scheduler, which the caller must close after the store
     * @return this builder
     */
    public Builder scheduler(Scheduler callers) {
      scheduler = callers;
      return this;
    }

    /**
     * Sets the timeout of a call, including retries.
     *
     * @param limit the timeout; the default is 5 seconds
     * @return this builder
     * @throws InvalidArgumentException if it is not positive or exceeds {@link
     *     RemoteOptions#LONGEST_REQUEST_TIMEOUT}
     */
    public Builder requestTimeout(Duration limit) {
      if (limit.compareTo(LONGEST_REQUEST_TIMEOUT) > 0) {
        throw new InvalidArgumentException(
            "request timeout must be at most "
                + DurationText.of(LONGEST_REQUEST_TIMEOUT)
                + ", got "
                + DurationText.of(limit)
                + ": the server deduplicates requests for a limited time, so a later retry "
                + "could be applied twice");
      }
      requestTimeout = checked("request timeout", limit);
      return this;
    }

    /**
     * Sets how long to wait for a reply before resending a request that is safe to retry. A value
     * above the request timeout disables resending. A value above 1.5 seconds also delays the
     * failover from a silent server, unless a lease requires it sooner.
     *
     * <p>A Holdfast server answers every request of its wire extension. Its reads and writes are
     * therefore resent only after an error or on another connection.
     *
     * @param limit the timeout; the default is 1.5 seconds
     * @return this builder
     * @throws InvalidArgumentException if it is not positive or exceeds one hour
     */
    public Builder attemptTimeout(Duration limit) {
      attemptTimeout = checked("attempt timeout", limit);
      return this;
    }

    /**
     * Sets the timeout for connecting to a server.
     *
     * <p>It covers the handshake of one connection attempt. Within this time, the first connection
     * also retries a login that was too slow for the server.
     *
     * @param limit the timeout; the default is 5 seconds
     * @return this builder
     * @throws InvalidArgumentException if it is not positive or exceeds one hour
     */
    public Builder connectTimeout(Duration limit) {
      connectTimeout = checked("connect timeout", limit);
      return this;
    }

    /**
     * Sets the backoff for retries and reconnects. The delay doubles after each attempt and varies
     * randomly by up to 50%, so that clients do not reconnect all at once.
     *
     * @param first the initial delay, raised to at least 10 ms; the default is 50 ms
     * @param longest the maximum delay; the default is 2 seconds
     * @return this builder
     * @throws InvalidArgumentException if a delay is not positive or exceeds one hour, or {@code
     *     first} exceeds {@code longest}
     */
    public Builder backoff(Duration first, Duration longest) {
      if (first.compareTo(longest) > 0) {
        throw new InvalidArgumentException(
            "first backoff must not exceed the longest backoff of "
                + DurationText.of(longest)
                + ", got "
                + DurationText.of(first));
      }
      firstBackoff = checked("first backoff", first);
      longestBackoff = checked("longest backoff", longest);
      return this;
    }

    /**
     * Limits concurrent requests. Further calls fail with {@link
     * io.holdfast.kv.OverloadedException}, except for lease renewals and lock releases.
     *
     * @param requests the limit; the default is 4096
     * @return this builder
     * @throws InvalidArgumentException if it is less than 1
     */
    public Builder maxInFlight(int requests) {
      if (requests < 1) {
        throw new InvalidArgumentException(
            "requests in flight must be at least 1, got " + requests);
      }
      maxInFlight = requests;
      return this;
    }

    /**
     * Configures the circuit breaker.
     *
     * @param options the settings; the default is {@link BreakerOptions#DEFAULT}
     * @return this builder
     */
    public Builder breaker(BreakerOptions options) {
      breaker = options;
      return this;
    }

    /**
     * Sets the interval of heartbeats on an idle watch. A watch that receives nothing for 2.5
     * intervals is restarted.
     *
     * @param interval the interval; the default is 2 seconds
     * @return this builder
     * @throws InvalidArgumentException if it is less than 100 ms or exceeds one hour
     */
    public Builder watchHeartbeat(Duration interval) {
      if (interval.compareTo(Duration.ofMillis(100)) < 0) {
        throw new InvalidArgumentException(
            "watch heartbeat must be at least 100 ms, got " + DurationText.of(interval));
      }
      watchHeartbeat = checked("watch heartbeat", interval);
      return this;
    }

    /**
     * Authenticates with a user name and password.
     *
     * @param user the user name
     * @param password the plain-text password
     * @return this builder
     */
    public Builder user(String user, String password) {
      login = new ClientCredentials.Password(user, password);
      return this;
    }

    /**
     * Authenticates with a password that can change.
     *
     * @param user the user name
     * @param password called for each connection attempt, possibly on several threads at once; it
     *     may block, and if it throws, the attempt fails like a refused login
     * @return this builder
     */
    public Builder user(String user, Supplier<String> password) {
      login = new ClientCredentials.Supplied(Objects.requireNonNull(user), password);
      return this;
    }

    /**
     * Authenticates with a token that can change.
     *
     * @param token called as the password of {@link #user(String, Supplier)} is
     * @return this builder
     */
    public Builder token(Supplier<String> token) {
      login = new ClientCredentials.Supplied(null, token);
      return this;
    }

    /**
     * Authenticates with a token.
     *
     * @param token the plain-text token
     * @return this builder
     */
    public Builder token(String token) {
      login = new ClientCredentials.Token(token);
      return this;
    }

    /**
     * Authenticates with an nkey. If the file changes, the next connection uses the new key.
     *
     * @param file a file with the seed ({@code SU…}) on a line of its own
     * @return this builder
     * @throws InvalidArgumentException if the file is unreadable or has no valid seed
     */
    public Builder nkey(Path file) {
      login = ClientCredentials.Key.ofSeed(file);
      return this;
    }

    /**
     * Authenticates with a NATS credentials file, for NATS servers in operator mode. Holdfast
     * servers do not accept these credentials. If the file changes, the next connection reloads it.
     *
     * @param file a file with a user JWT and a seed
     * @return this builder
     * @throws InvalidArgumentException if the file is unreadable or malformed
     */
    public Builder credentials(Path file) {
      login = ClientCredentials.Key.ofCredentials(file);
      return this;
    }

    /**
     * Enables TLS with a custom context.
     *
     * @param context the context, which must verify the server's host name itself
     * @return this builder
     */
    public Builder tls(SSLContext context) {
      tls = context;
      customTls = true;
      return this;
    }

    /**
     * Enables TLS with host name verification. If the files change, the next connection reloads
     * them. By default, {@code tls://} URLs use {@link ClientTls#SYSTEM}.
     *
     * @param files the trusted CAs and optional client certificate
     * @return this builder
     * @throws InvalidArgumentException if a file is unreadable or invalid
     */
    public Builder tls(ClientTls files) {
      tls = files.context();
      tlsFirst = files.first();
      customTls = false;
      return this;
    }

    /**
     * Connects to the Raft leader of a Holdfast cluster whenever it is reachable, and follows
     * leader changes. This saves a network hop on writes and linearizable reads, which helps
     * sequential workloads such as locks. By default, a client does so only if the leader's
     * advertised address is one of its URLs.
     *
     * @return this builder
     */
    public Builder preferLeader() {
      preferLeader = true;
      return this;
    }

    /**
     * Stays on the randomly chosen node instead of following the leader, to spread the requests of
     * many clients over a cluster.
     *
     * @return this builder
     */
    public Builder ignoreLeader() {
      preferLeader = false;
      ignoreLeader = true;
      return this;
    }

    /**
     * Uses the buckets of a JetStream domain, such as the hub behind a NATS leaf node. Has no
     * effect on a Holdfast server.
     *
     * @param name the domain
     * @return this builder
     * @throws InvalidArgumentException if the name is not one subject token
     */
    public Builder jetStreamDomain(String name) {
      if (!Subjects.isLiteral(name) || name.contains(".")) {
        throw new InvalidArgumentException(
            "JetStream domain '" + name + "' must be a name without spaces, dots or wildcards");
      }
      domain = name;
      return this;
    }

    /**
     * Lets a service start while no server is reachable. If its first attempt finds none, {@link
     * RemoteStore#connect} returns a store that keeps trying. Until it succeeds, calls fail at once
     * with {@link io.holdfast.kv.UnavailableException}, which locks, elections, views and jobs
     * retry.
     *
     * <p>Meanwhile the store reports the capabilities of a Holdfast server. If it then finds a
     * standard NATS server, lock calls that were already waiting fail; later ones work.
     *
     * @return this builder
     */
    public Builder connectInBackground() {
      connectInBackground = true;
      return this;
    }

    /**
     * Enables metrics for requests, the connection and watches. Stores that share a registry need
     * different {@linkplain #connectionName connection names}. Metrics are off by default.
     *
     * @param registry the registry for the meters
     * @return this builder
     */
    public Builder meters(MeterRegistry registry) {
      meters = registry;
      return this;
    }

    /** {@return immutable options with the current settings} */
    public RemoteOptions build() {
      return new RemoteOptions(copy());
    }

    private Builder copy() {
      try {
        return (Builder) clone();
      } catch (CloneNotSupportedException e) {
        throw new AssertionError(e);
      }
    }

    private static Duration checked(String description, Duration duration) {
      if (!positive(duration) || duration.compareTo(MAX_TIME) > 0) {
        throw new InvalidArgumentException(
            description
                + " must be positive and at most an hour, got "
                + DurationText.of(duration));
      }
      return duration;
    }
  }
}
