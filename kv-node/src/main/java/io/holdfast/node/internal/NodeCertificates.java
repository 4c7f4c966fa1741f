package io.holdfast.node.internal;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.time.Repeating;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import io.holdfast.kv.internal.tls.PemFiles;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.server.internal.tls.ServerTls;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.link.LinkTls;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads a node's certificate files, and reports when the certificates in use expire. Changes are
 * synchronized; readers see an immutable value and never block.
 */
public final class NodeCertificates implements AutoCloseable {
  private static final Log log = Log.of(NodeCertificates.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration REMINDER = Duration.ofDays(1);

  static final String RELOAD =
      "has been renewed on disk, but clients still get the previous one: reload the node (send"
          + " SIGHUP to a server, or call reload on an embedded node)";

  /**
   * The certificate for clients, with its dates.
   *
   * @param peers the certificate for peers, or null to keep the one in use
   */
  public record Loaded(
      @Nullable ServerTls tls, List<CertificateExpiry> dates, LinkTls.@Nullable Loaded peers) {}

  private final @Nullable ClusterOptions cluster;
  private final @Nullable LinkTls peers;
  private final List<Runnable> onClose = new ArrayList<>();
  private volatile Loaded clients;

  /** The renewed chain on disk that clients do not get yet, or empty. */
  private volatile List<CertificateExpiry> renewed = List.of();

  private List<CertificateExpiry> seen = List.of();
  private List<String> logged = List.of();
  private Instant loggedAt = Instant.MIN;

  /**
   * Reads the files of a node that is starting.
   *
   * @throws InvalidArgumentException if one is unusable
   */
  public NodeCertificates(@Nullable TlsOptions tls, @Nullable ClusterOptions cluster) {
    this.cluster = cluster;
    this.clients = load(tls);
    PeerTls files = cluster == null ? null : cluster.tls();
    this.peers =
        cluster == null || files == null
            ? null
            : LinkTls.load(files.authorities(), files.certificate(), files.key(), cluster.self());
  }

  /** Returns the certificates for the connections to peers, or null if those have no TLS. */
  public @Nullable LinkTls peers() {
    return peers;
  }

  private static Loaded load(@Nullable TlsOptions tls) {
    return tls == null
        ? new Loaded(null, List.of(), null)
        : new Loaded(
            ServerTls.load(tls),
            CertificateExpiry.read(tls.certificate(), tls.authorities()),
            null);
  }

  private List<CertificateExpiry> peerDates() {
    PeerTls tls = cluster == null ? null : cluster.tls();
    if (tls == null) {
      return List.of();
    }
    PemFiles.require("authorities", tls.authorities());
    return CertificateExpiry.read(tls.certificate(), tls.authorities());
  }

  /**
   * Checks the files for clients and peers as they are now, and changes nothing. An expired CA
   * passes, because the JDK ignores the dates of a CA that it trusts.
   *
   * @throws InvalidArgumentException if one is unusable, has expired or is not this node's
   */
  public Loaded check(@Nullable TlsOptions tls) {
    return withPeerFiles(checkClientFiles(tls, List.of()));
  }

  /**
   * Like {@link #check}, but accepts an expired certificate that is already in use. Refusing it
   * would keep nothing out, and would stop the removal of a user.
   */
  public Loaded checkChanges(@Nullable TlsOptions tls) {
    Loaded loaded = checkClientFiles(tls, clients.dates());
    List<CertificateExpiry> dates = peerDates();
    boolean expiredInUse =
        peers != null && dates.equals(peers.dates()) && dates.get(0).isExpired(Instant.now());
    return expiredInUse ? loaded : withPeerFiles(loaded);
  }

  private static Loaded checkClientFiles(@Nullable TlsOptions tls, List<CertificateExpiry> inUse) {
    Loaded loaded = load(tls);
    if (tls != null) {
      CertificateExpiry.read(tls.certificate(), null).stream()
          .filter(each -> !inUse.contains(each))
          .forEach(each -> each.requireValid(Instant.now()));
    }
    return loaded;
  }

  private Loaded withPeerFiles(Loaded loaded) {
    return peers == null ? loaded : new Loaded(loaded.tls(), loaded.dates(), peers.prepare());
  }

  /** Uses the result of {@link #checkChanges} for new connections. */
  public synchronized void install(Loaded checked) {
    clients = checked;
    renewed = List.of();
    seen = List.of();
    if (peers != null && checked.peers() != null) {
      peers.install(checked.peers());
    }
    warn(Instant.now());
  }

  /** Starts the warnings and the meters. */
  public synchronized void start(Scheduler scheduler, @Nullable MeterRegistry registry) {
    if (registry != null) {
      for (boolean authority : List.of(false, true)) {
        Gauge gauge =
            Gauge.builder("holdfast.certificate.remaining", () -> remainingSeconds(authority))
                .tag("kind", authority ? "ca" : "node")
                .baseUnit("seconds")
                .description("Time until the first certificate in use expires")
                .register(registry);
        onClose.add(() -> registry.remove(gauge));
      }
    }
    if (all().findAny().isPresent()) {
      warn(Instant.now());
      var timer =
          new Repeating("check the certificates", scheduler, INTERVAL, () -> warn(Instant.now()));
      timer.startWithRecovery();
      onClose.add(timer::close);
    }
    if (clients.tls() != null) {
      // A read can block for ever, so it must not use the node's scheduler.
      var reader = ThreadScheduler.create("holdfast-certificates");
      var polls = new Repeating("look for a renewed certificate", reader, INTERVAL, this::poll);
      polls.startWithRecovery();
      onClose.add(polls::close);
      onClose.add(reader::close);
    }
  }

  /** Looks for a renewal of the certificate for clients, without installing it. Blocks on I/O. */
  private void poll() {
    List<CertificateExpiry> chain;
    try {
      chain = CertificateExpiry.read(current().options().certificate(), null);
    } catch (InvalidArgumentException unusable) {
      chain = List.of(); // The check before a restart reports that.
    }
    compare(chain, Instant.now());
  }

  /** Two polls in a row must see a renewal, so that a prompt reload causes no warning. */
  private synchronized void compare(List<CertificateExpiry> chain, Instant now) {
    List<CertificateExpiry> before = renewed;
    renewed = chain.equals(seen) && isRenewal(chain, now) ? chain : List.of();
    seen = chain;
    if (awaitsReload() && !renewed.equals(before)) {
      log.warn("TLS: the certificate in {} {}", chain.get(0).file(), RELOAD);
      warn(now);
    }
  }

  /** A reload would refuse a chain that is not valid now. */
  private boolean isRenewal(List<CertificateExpiry> chain, Instant now) {
    return !clients.dates().containsAll(chain)
        && chain.stream().noneMatch(each -> each.isExpired(now) || now.isBefore(each.start()));
  }

  boolean awaitsReload() {
    return !renewed.isEmpty();
  }

  private String remedy(CertificateExpiry inUse) {
    List<CertificateExpiry> chain = renewed;
    boolean replaced =
        !chain.isEmpty() && chain.get(0).file().equals(inUse.file()) && !chain.contains(inUse);
    return replaced ? "it " + RELOAD : CertificateExpiry.REMEDY;
  }

  /** Logs the certificates that expire soon: once a day, and whenever that changes. */
  public synchronized void warn(Instant now) {
    List<CertificateExpiry> due = all().distinct().filter(each -> each.isDue(now)).toList();
    List<String> lines = due.stream().map(each -> each.advice(now, remedy(each))).toList();
    if (lines.equals(logged) && now.isBefore(loggedAt.plus(REMINDER))) {
      return;
    }
    logged = lines;
    loggedAt = now;
    for (CertificateExpiry each : due) {
      if (each.isExpired(now)) {
        log.error("TLS: {}", each.advice(now, remedy(each)));
      } else {
        log.warn("TLS: {}", each.advice(now, remedy(each)));
      }
    }
  }

  /** Returns the certificate for clients. The node must have one. */
  public ServerTls current() {
    return Objects.requireNonNull(clients.tls());
  }

  /**
   * Returns when the first of the node's certificates, or of their CAs, expires. Leaves out a
   * short-lived one until it is due, because {@code status} warns of every date that is near.
   */
  public Optional<Instant> reportedEnd(boolean authority) {
    Instant now = Instant.now();
    return end(
        authority,
        all()
            .filter(
                each -> each.isDue(now) || !each.isExpired(now.plus(CertificateExpiry.NOTICE))));
  }

  private static Optional<Instant> end(boolean authority, Stream<CertificateExpiry> dates) {
    return dates
        .filter(each -> each.authority() == authority)
        .map(CertificateExpiry::end)
        .min(Comparator.naturalOrder());
  }

  /** Returns why no new client can connect, if the certificate is to blame. */
  public Optional<String> refusal(Instant now) {
    Loaded loaded = clients;
    ServerTls tls = loaded.tls();
    return tls == null || tls.options().start() == TlsOptions.Start.OFFERED
        ? Optional.empty()
        : Optional.of(loaded.dates().get(0))
            .filter(own -> own.isExpired(now))
            .map(own -> "the node's certificate expired at " + own.end() + ": " + remedy(own));
  }

  private double remainingSeconds(boolean authority) {
    return end(authority, all())
        .map(end -> (double) Duration.between(Instant.now(), end).toSeconds())
        .orElse(Double.NaN);
  }

  private Stream<CertificateExpiry> all() {
    return Stream.concat(
        clients.dates().stream(), peers == null ? Stream.empty() : peers.dates().stream());
  }

  @Override
  public synchronized void close() {
    onClose.forEach(Runnable::run);
  }
}
