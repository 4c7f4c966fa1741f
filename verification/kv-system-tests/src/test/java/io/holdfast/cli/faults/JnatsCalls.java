package io.holdfast.cli.faults;

import io.holdfast.simulation.history.Op.Outcome;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.KeyValueOptions;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.KeyValueEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Calls of an unmodified jnats. */
final class JnatsCalls implements MixStore {
  private static final int WRONG_REVISION = 10071;
  private static final int NOTHING_DONE = 10008;
  private static final int OVERLOADED = 10167;

  private final Connection connection;
  private final KeyValue kv;

  private JnatsCalls(Connection connection, KeyValue kv) {
    this.connection = connection;
    this.kv = kv;
  }

  static JnatsCalls on(List<String> urls, String bucket) throws IOException, InterruptedException {
    Connection connection = connect(urls);
    return new JnatsCalls(
        connection, Insist.on("finding " + bucket, () -> bucket(connection, bucket)));
  }

  /** On a busy machine, one attempt may time out. */
  static Connection connect(List<String> urls) throws IOException, InterruptedException {
    Options options =
        Options.builder()
            .servers(urls.toArray(String[]::new))
            .noRandomize()
            // A client that never fails over shows how its node behaves.
            .ignoreDiscoveredServers()
            .maxReconnects(-1)
            .reconnectWait(Duration.ofMillis(50))
            .connectionTimeout(Duration.ofSeconds(1))
            .pingInterval(Duration.ofSeconds(1))
            .errorListener(new Silent())
            .build();
    return Insist.on("connecting to " + urls, () -> Nats.connect(options));
  }

  static KeyValue bucket(Connection connection, String bucket) throws IOException {
    return connection.keyValue(
        bucket, KeyValueOptions.builder().jsRequestTimeout(Duration.ofSeconds(1)).build());
  }

  @FunctionalInterface
  private interface Step<T> {
    T make() throws IOException, JetStreamApiException, InterruptedException;
  }

  private static <T> T told(Step<T> step) throws ToldException, InterruptedException {
    try {
      return step.make();
    } catch (JetStreamApiException told) {
      throw new ToldException(of(told), told);
    } catch (IOException | IllegalStateException | IllegalArgumentException unanswered) {
      throw new ToldException(
          unanswered.getCause() instanceof JetStreamApiException told ? of(told) : Outcome.UNKNOWN,
          unanswered);
    }
  }

  private static Outcome of(JetStreamApiException told) {
    int code = told.getApiErrorCode();
    return code == WRONG_REVISION || code == NOTHING_DONE || code == OVERLOADED
        ? Outcome.FAIL
        : Outcome.UNKNOWN;
  }

  private static byte[] bytes(String value) {
    return value.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public @Nullable Found get(String key) throws ToldException, InterruptedException {
    KeyValueEntry found = told(() -> kv.get(key));
    return found == null ? null : new Found(found.getValueAsString(), found.getRevision());
  }

  @Override
  public long put(String key, String value) throws ToldException, InterruptedException {
    return told(() -> kv.put(key, bytes(value)));
  }

  @Override
  public long create(String key, String value) throws ToldException, InterruptedException {
    return told(() -> kv.create(key, bytes(value)));
  }

  @Override
  public long update(String key, String value, long expected)
      throws ToldException, InterruptedException {
    return told(() -> kv.update(key, bytes(value), expected));
  }

  @Override
  public long delete(String key) throws ToldException, InterruptedException {
    return told(() -> {
      kv.delete(key);
      return 0L;
    });
  }

  @Override
  public void close() throws InterruptedException {
    connection.close();
  }
}
