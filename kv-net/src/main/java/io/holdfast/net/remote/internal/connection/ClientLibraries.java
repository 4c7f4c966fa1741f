package io.holdfast.net.remote.internal.connection;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import io.nats.client.NUID;
import io.nats.client.api.ServerInfo;
import io.nats.client.impl.NatsServerPool;
import java.net.InetAddress;
import org.slf4j.LoggerFactory;

/** Initializes the client's libraries ahead of the first connection, without network access. */
public final class ClientLibraries {
  private ClientLibraries() {}

  /** Loads them in the order in which a connection needs them. */
  public static void preload() {
    LoggerFactory.getILoggerFactory();
    var unusedPool = new NatsServerPool();
    var unusedId = NUID.nextGlobal();
    var unusedInfo = new ServerInfo("{\"port\":0}");
    var unusedAddress = InetAddress.getLoopbackAddress();
    var unusedBreaker = CircuitBreaker.ofDefaults("preload");
    JsonFields.parse(JsonBody.of(body -> body.flag("preload", true)));
  }
}
