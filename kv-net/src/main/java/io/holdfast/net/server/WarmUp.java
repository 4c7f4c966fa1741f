package io.holdfast.net.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.internal.DaemonThreads;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.extension.ExtensionService;
import io.holdfast.net.extension.ExtensionSubject;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.slf4j.event.Level;

/**
 * Makes the JVM compile what clients need after a failover: a login, a write and a resumed watch.
 *
 * <p>Clients follow the leader, so a follower first runs that code when they all arrive at once,
 * and would spend half of its processor time on compiling it. The requests go to a temporary server
 * on loopback, which has its own store in memory and a random token.
 */
final class WarmUp {
  private static final Log log = Log.of(WarmUp.class);

  /** Compiled code takes about 15 MiB, which a tiny container may lack. */
  private static final long MIN_HEAP_BYTES = 128L << 20;

  /**
   * The node has yet to start some of its threads, and a JVM without a spare one ignores SIGTERM.
   */
  private static final int MIN_SPARE_THREADS = 64;

  /** Lets a cluster that has just started elect its leader first. */
  private static final Duration DELAY = Duration.ofSeconds(2);

  /** Spreads the work, because the node may be catching up. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** The launcher's settings compile a method after 48 calls. */
  private static final int LOGINS = 64;

  /** So few that no limit on open files causes a warning. */
  private static final int MAX_CONNECTIONS = 4;

  private static final int TIMEOUT_MILLIS = 10_000;
  private static final String BUCKET = "warm-up";
  private static final String STREAM = "KV_" + BUCKET;
  private static final String EMPTY = "{\"v\":1}";

  private static final String CONNECT =
      """
      CONNECT {"lang":"java","protocol":1,"verbose":false,"headers":true,"no_responders":true,\
      "auth_token":"%s"}\r
      SUB _INBOX.* 1\r
      SUB watch 2\r
      PING\r
      """;

  private static final String WRITE =
      """
      {"v":1,"conditions":[{"type":"key_absent","key":"lease.ID"}],"operations":[{"op":"put",\
      "key":"lease.ID","value":"AA==","ttl_ms":1000}],"request":"ID/1/1","timeout_ms":5000}""";

  private static final String WATCH =
      """
      {"stream_name":"%s","action":"create","config":{"name":"ID","deliver_subject":"watch",\
      "deliver_policy":"by_start_sequence","opt_start_seq":1,"filter_subject":"$KV.%s.lease.ID",\
      "ack_policy":"none","max_deliver":1,"replay_policy":"instant","flow_control":true,\
      "idle_heartbeat":2000000000,"mem_storage":true,"num_replicas":1}}"""
          .formatted(STREAM, BUCKET);

  /** Each {@code ID} stands for the ID of a client. */
  private record Request(String subject, String body) {}

  private static final List<Request> REQUESTS =
      List.of(
          new Request(ExtensionSubject.info(), EMPTY),
          new Request(ExtensionSubject.PREFIX + "TXN." + BUCKET, WRITE),
          new Request(ExtensionSubject.PREFIX + "STATUS." + BUCKET, EMPTY),
          new Request("$JS.API.CONSUMER.CREATE." + STREAM + ".ID", WATCH),
          new Request("$JS.API.CONSUMER.DELETE." + STREAM + ".ID", ""));

  private WarmUp() {}

  static void start() {
    if (Runtime.getRuntime().maxMemory() < MIN_HEAP_BYTES
        || ThreadLimit.remaining() < MIN_SPARE_THREADS) {
      return;
    }
    try {
      DaemonThreads.create("holdfast-warm-up", WarmUp::runAndLog).start();
    } catch (OutOfMemoryError noThread) {
      log.debug("Skipped the warm-up", noThread);
    }
  }

  /** A node serves without a warm-up, so a lack of threads or sockets must not stop it. */
  private static void runAndLog() {
    try {
      Thread.sleep(DELAY.toMillis());
      log.debug("Warming up with {} logins to a temporary server, each reset afterwards", LOGINS);
      run(PAUSE);
      log.debug("Completed the warm-up");
    } catch (IOException | InterruptedException | RuntimeException | OutOfMemoryError e) {
      log.debug("Stopped the warm-up", e);
    }
  }

  /** Throws {@link IOException} if a request is refused. */
  static void run(Duration pause) throws IOException, InterruptedException {
    String token = UUID.randomUUID().toString();
    var options =
        ServerOptions.builder()
            .port(0)
            .ioThreads(1)
            .maxConnections(MAX_CONNECTIONS)
            .access(AccessRules.ofToken(token, Permissions.ALL))
            .build();
    // No pool, because the node may be close to a limit on threads.
    try (var scheduler = ThreadScheduler.on("holdfast-warm-up", Runnable::run);
        var store = InMemoryStore.open(scheduler);
        var server =
            NatsServer.start(
                options,
                store,
                () -> 1,
                null,
                List.of(new ExtensionService(store, scheduler, options.maxPayload())),
                Level.TRACE)) {
      store.createBucket(BucketConfig.of(BUCKET));
      for (int i = 0; i < LOGINS; i++) {
        logIn(server.address(), token);
        Thread.sleep(pause.toMillis());
      }
    }
  }

  private static void logIn(InetSocketAddress server, String token) throws IOException {
    String id = UUID.randomUUID().toString().replace("-", "");
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.setSoLinger(true, 0); // A reset frees the port at once.
      socket.connect(server, TIMEOUT_MILLIS);
      var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
      socket.getOutputStream().write(CONNECT.formatted(token).getBytes(US_ASCII));
      skipTo(in, "PONG");
      for (Request request : REQUESTS) {
        String subject = request.subject.replace("ID", id);
        String body = request.body.replace("ID", id);
        String frame = "PUB " + subject + " _INBOX.1 " + body.length() + "\r\n" + body + "\r\n";
        socket.getOutputStream().write(frame.getBytes(US_ASCII));
        skipTo(in, "MSG _INBOX.1");
        String reply = in.readLine();
        if (reply == null || reply.contains("\"error\"")) {
          throw new IOException(subject + " failed: " + reply);
        }
      }
    }
  }

  private static void skipTo(BufferedReader in, String prefix) throws IOException {
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (line.startsWith(prefix)) {
        return;
      }
    }
    throw new EOFException("the connection ended before " + prefix);
  }
}
