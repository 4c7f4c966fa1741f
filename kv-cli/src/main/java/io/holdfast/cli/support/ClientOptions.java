package io.holdfast.cli.support;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.net.remote.internal.ClusterClient;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Connection options shared by all client commands. */
public final class ClientOptions {
  @Option(
      names = {"-s", "--url"},
      paramLabel = "URL",
      defaultValue = "${env:HOLDFAST_URL:-nats://127.0.0.1:4222}",
      description =
          "Server URL, or comma-separated URLs of one cluster (default: HOLDFAST_URL, or"
              + " nats://127.0.0.1:4222).")
  private String url = "";

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      defaultValue = "5s",
      description =
          "Timeout for each request, such as 500ms or 5s, at most 1m (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ofSeconds(5);

  @Mixin private LoginOptions login = new LoginOptions();

  /**
   * Returns options for a second server. It gets none of these credentials, only those in variables
   * that begin with {@code prefix}.
   */
  public ClientOptions forOtherServer(String otherUrl, String prefix) {
    var other = new ClientOptions();
    other.url = otherUrl;
    other.timeout = timeout;
    other.login = LoginOptions.fromEnvironment(prefix);
    return other;
  }

  /** Returns the user's name, unless the login is by other means. */
  public Optional<String> user() {
    return Optional.ofNullable(login.user());
  }

  /** Returns a recipe's default bucket, or the one that 'cluster add-app' gave this login. */
  public String defaultBucket(String ofRecipe) {
    String application = login.application();
    return application == null ? ofRecipe : ofRecipe + "-" + application;
  }

  /** Returns whether the client has credentials, in its options, its environment or a URL. */
  public boolean hasLogin() {
    return login.isSet() || url.contains("@");
  }

  /** Connects to the store; callbacks run on {@code scheduler}. */
  public KeyValueStore connect(ThreadScheduler scheduler) throws InterruptedException {
    return connect(options(scheduler));
  }

  private KeyValueStore connect(RemoteOptions.Builder options) throws InterruptedException {
    try {
      return RemoteStore.connect(options.build());
    } catch (UnauthorisedException e) {
      throw login.explain(e);
    }
  }

  /**
   * Connects like {@link #connect}, but keeps trying in the background if no server is reachable.
   */
  public KeyValueStore connectInBackground(ThreadScheduler scheduler) throws InterruptedException {
    return connect(options(scheduler).connectInBackground());
  }

  private RemoteOptions.Builder options(ThreadScheduler scheduler) {
    Limits.check("--timeout", timeout, Duration.ofMillis(1), RemoteOptions.LONGEST_REQUEST_TIMEOUT);
    var options =
        RemoteOptions.to(url.split(",", -1))
            .scheduler(scheduler)
            .requestTimeout(timeout)
            .connectTimeout(timeout)
            .ignoreLeader();
    login.applyTo(options);
    return options;
  }

  /** Connects to the server's cluster administration API. */
  public ClusterClient cluster(ThreadScheduler scheduler) throws InterruptedException {
    try {
      return (ClusterClient) RemoteCluster.connect(options(scheduler).build(), scheduler);
    } catch (UnauthorisedException e) {
      throw login.explain(e);
    }
  }

  /** Connects like {@link #cluster}, even if the URLs lead to two stores. */
  public ClusterClient anyCluster(ThreadScheduler scheduler) throws InterruptedException {
    try {
      return (ClusterClient) RemoteCluster.connectToAny(options(scheduler).build(), scheduler);
    } catch (UnauthorisedException e) {
      throw login.explain(e);
    }
  }

  /** An action that needs a store. */
  @FunctionalInterface
  public interface StoreWork {
    /** Runs the action and returns the exit code. */
    int with(KeyValueStore store) throws Exception;
  }

  /** Connects, runs the action and disconnects. */
  public int call(StoreWork work) throws Exception {
    try (var scheduler = ThreadScheduler.create("holdfast-client");
        var store = connect(scheduler)) {
      return work.with(store);
    }
  }
}
