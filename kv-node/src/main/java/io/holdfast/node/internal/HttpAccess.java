package io.holdfast.node.internal;

import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.server.internal.access.AuditLog;
import io.holdfast.net.server.internal.access.ExtensionAuthorizer;
import io.holdfast.net.server.internal.access.Gate;
import io.holdfast.net.server.internal.access.Identity;
import io.holdfast.net.server.internal.access.Login;
import io.holdfast.net.server.internal.access.Verdict;
import io.holdfast.net.server.internal.http.PageRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Decides who may read stored data over HTTP: never a client that the NATS port would reject
 * (guarantee G44). Thread-safe.
 */
public final class HttpAccess implements AutoCloseable {
  private static final Pattern ADDRESS = Pattern.compile("[0-9]+(\\.[0-9]+){3}|\\[[0-9a-f:.]+]");
  private static final String BASIC = "Basic ";
  private static final String CLUSTER_STATUS = "$HOLDFAST.API.CLUSTER.STATUS";

  private final Gate gate;
  private final Exposure exposure;

  /**
   * How the node is reachable.
   *
   * @param insecure whether unencrypted traffic from other machines is allowed
   * @param remoteClients whether the NATS port accepts other machines
   * @param clientCertificates whether the NATS port requires client certificates
   * @param hostNames the node's configured host names
   * @param encrypted whether the port serves HTTPS
   */
  public record Exposure(
      boolean insecure,
      boolean remoteClients,
      boolean clientCertificates,
      List<String> hostNames,
      boolean encrypted) {}

  public HttpAccess(AccessRules rules, Exposure exposure) {
    this.gate = new Gate(rules);
    this.exposure = exposure;
  }

  /** Applies new users and permissions from the next request on. */
  public void reload(AccessRules rules) {
    gate.rules(rules);
  }

  /** Returns why a request is forbidden regardless of its credentials. */
  public Optional<String> rejection(PageRequest request) {
    boolean shared = exposure.insecure() || (exposure.encrypted() && gate.rules().requireLogin());
    if (!request.from().isLoopbackAddress() && !(shared && exposure.remoteClients())) {
      return Optional.of(
          "this page is served only to local clients: use an SSH tunnel or port forwarding, or serve HTTPS");
    }
    if (exposure.clientCertificates()) {
      return Optional.of(
          "this server requires client certificates, which its HTTP port does not support: use the command line");
    }
    return hostRejection(request);
  }

  /** Returns why the request's {@code Host} header is not accepted. */
  public Optional<String> hostRejection(PageRequest request) {
    // A foreign name means that another site points its DNS record at this machine. With HTTPS,
    // the browser has compared the name with the certificate.
    String host = request.host().toLowerCase(Locale.ROOT).replaceFirst(":[0-9]+$", "");
    return exposure.encrypted()
            || host.equals("localhost")
            || ADDRESS.matcher(host).matches()
            || exposure.hostNames().stream().anyMatch(host::equalsIgnoreCase)
        ? Optional.empty()
        : Optional.of(
            "unknown Host header: use localhost, an IP address or this node's configured name");
  }

  /**
   * Checks Basic credentials, where a token is the password. Completes empty if they are wrong, and
   * fails with {@link OverloadedException} if too many checks are waiting.
   */
  public CompletionStage<Optional<Identity>> authenticate(PageRequest request) {
    String[] credentials = decode(request.authorization()).split(":", 2);
    if (credentials.length < 2) {
      return CompletableFuture.completedStage(
          gate.rules().requireLogin() ? Optional.empty() : Optional.of(Identity.ANYONE));
    }
    var result = new CompletableFuture<Optional<Identity>>();
    gate.check(
        new Login(
            credentials[0],
            credentials[1],
            credentials[1],
            "",
            "",
            false,
            "",
            request.from(),
            List.of()),
        () -> true,
        verdict -> {
          if (verdict instanceof Verdict.Admitted admitted) {
            result.complete(Optional.of(admitted.identity()));
          } else if (verdict instanceof Verdict.Refused refused) {
            AuditLog.denied(request.toString(), "wrong user name or password");
            var _ =
                result.completeOnTimeout(
                    Optional.empty(), refused.toldAfter().toNanos(), TimeUnit.NANOSECONDS);
          }
        },
        () ->
            result.completeExceptionally(
                new OverloadedException("too many logins are waiting to be checked; try again")));
    return result;
  }

  /** Returns whether an authenticated user could read the cluster status on the NATS port. */
  public boolean mayMonitor(Identity user) {
    try {
      new ExtensionAuthorizer(user.permissions(), CLUSTER_STATUS, "").checkClusterStatus();
      return user.permissions().mayPublish(CLUSTER_STATUS) && !exposure.clientCertificates();
    } catch (UnauthorisedException denied) {
      return false;
    }
  }

  private static String decode(String authorization) {
    try {
      return authorization.startsWith(BASIC)
          ? new String(
              Base64.getDecoder().decode(authorization.substring(BASIC.length())),
              StandardCharsets.UTF_8)
          : "";
    } catch (IllegalArgumentException malformed) {
      return "";
    }
  }

  @Override
  public void close() {
    gate.close();
  }
}
