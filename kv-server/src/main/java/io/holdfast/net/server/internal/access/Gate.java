package io.holdfast.net.server.internal.access;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Proof;
import io.holdfast.net.access.Secret;
import io.holdfast.net.access.User;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients against the current {@link AccessRules}. Thread-safe.
 *
 * <p>Plain-text passwords are compared on the calling thread. Bcrypt hashes and signatures are
 * verified on a small thread pool, round-robin by client address, so that a flood from one address
 * does not delay others. A password is hashed once, however many clients present it.
 */
public final class Gate implements AutoCloseable {
  private static final long SHARING_MILLIS = 500;
  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
  private static final int CHECK_THREADS = Math.max(1, PROCESSORS / 2);

  /** NATS clients commonly give up a connection attempt after this time. */
  private static final Duration MAX_CHECK_WAIT = Duration.ofSeconds(2);

  /** Longer, because a client that is refused must repeat its own costly half. */
  private static final Duration MAX_HANDSHAKE_WAIT = Duration.ofSeconds(5);

  /** Logins share a check only under the same rules, which are compared by identity. */
  private record Credentials(Accounts accounts, Bytes fingerprint) {}

  private volatile Accounts accounts;
  private final PendingLogins hashes =
      new PendingLogins(new LoginExecutor(CHECK_THREADS, Duration.ofMillis(100), MAX_CHECK_WAIT));

  /** Separate, because a signature takes a hundredth of the time of a hash. */
  private final PendingLogins signatures =
      new PendingLogins(new LoginExecutor(CHECK_THREADS, Duration.ofMillis(1), MAX_CHECK_WAIT));

  private final LoginExecutor handshakes =
      new LoginExecutor(PROCESSORS, Duration.ofMillis(5), MAX_HANDSHAKE_WAIT);

  private final LoginBackoff delays = new LoginBackoff(System::nanoTime);
  private final VerifiedSecretCache verified = new VerifiedSecretCache();
  private final AtomicInteger refused = new AtomicInteger();
  private final AtomicLong hashWork = new AtomicLong();

  /**
   * Creates an authenticator.
   *
   * @param rules the initial rules
   */
  public Gate(AccessRules rules) {
    this.accounts = new Accounts(rules);
    verified.configure(accounts.hashes());
  }

  /** {@return the current rules} */
  public AccessRules rules() {
    return accounts.rules();
  }

  /**
   * Replaces the rules for future logins and for {@link #mayStay}.
   *
   * @param changed the new rules
   */
  public synchronized void rules(AccessRules changed) {
    var next = new Accounts(changed);
    verified.configure(next.hashes());
    accounts = next;
  }

  /**
   * Exchanges verified passwords with the other nodes until {@code timer} stops. Returns the link
   * to use for all other requests.
   */
  public ClusterLink share(ClusterLink link, ScheduledExecutorService timer) {
    var sharing = new LoginSharing(link, verified, () -> accounts);
    var _ = timer.scheduleWithFixedDelay(sharing::poll, 0, SHARING_MILLIS, TimeUnit.MILLISECONDS);
    return sharing;
  }

  /**
   * Checks an authenticated client against the current rules.
   *
   * @param identity the result of its login
   * @return whether the client may stay connected
   */
  public boolean mayStay(Identity identity) {
    return identity.isAcceptedBy(rules());
  }

  /** {@return the number of rejected logins so far} */
  public int refused() {
    return refused.get();
  }

  /**
   * Authenticates a client without blocking, and refuses it if the server is too busy to check.
   *
   * @param login the credentials that the client presented
   * @param waiting whether the client is still connected; if not, a queued check is skipped and
   *     {@code answer} is not called
   * @param answer receives the result once, on the calling thread or later on a pool thread
   */
  public void check(Login login, BooleanSupplier waiting, Consumer<Verdict> answer) {
    check(login, waiting, answer, () -> answer.accept(refusal(login)));
  }

  /**
   * Authenticates a client without blocking, and tells overload from wrong credentials.
   *
   * @param login the credentials that the client presented
   * @param waiting whether the client is still connected; if not, a queued check may be skipped
   * @param answer receives the result once, on the calling thread or later on a pool thread
   * @param busy runs instead, on the calling thread, if the check would wait too long
   */
  public void check(Login login, BooleanSupplier waiting, Consumer<Verdict> answer, Runnable busy) {
    Accounts current = accounts;
    Identity known = authenticateFast(current, login);
    if (known != null) {
      answer.accept(new Verdict.Admitted(known));
      return;
    }
    if (!needsSlowCheck(current, login)) {
      answer.accept(refusal(login));
      return;
    }
    var waiter =
        new PendingLogins.Waiter(
            waiting,
            identity ->
                answer.accept(identity == null ? refusal(login) : new Verdict.Admitted(identity)));
    Supplier<@Nullable Identity> check =
        () -> {
          User user = authenticateSlow(current, login);
          return user == null ? null : Identity.of(user);
        };
    boolean queued =
        login.nkey().isEmpty()
            ? hashes.offer(credentials(current, login), login.from(), waiter, check)
            : signatures.offer(new Object(), login.from(), waiter, check);
    if (!queued) {
      busy.run();
    }
  }

  /** Queues the costly step of a TLS handshake. Returns false if it would wait too long. */
  public boolean offerHandshake(InetAddress from, Runnable step) {
    return handshakes.offer(from, step);
  }

  private Credentials credentials(Accounts current, Login login) {
    String user = current.rules().tokenUser() == null ? login.user() : "";
    return new Credentials(current, verified.fingerprint(user, presented(current, login)));
  }

  /** Returns the identity if it can be established without a slow check, otherwise null. */
  private @Nullable Identity authenticateFast(Accounts current, Login login) {
    if (!current.rules().requireLogin()) {
      return Identity.ANYONE;
    }
    if (login.other()) {
      return null;
    }
    if (current.rules().mapsCertificates()) {
      User user = current.firstOf(login.certificateNames());
      return user == null
          ? null
          : new Identity(user.name(), user.permissions(), new Proof.Certificate());
    }
    User user = login.nkey().isEmpty() ? withoutHashing(current, login) : null;
    return user == null ? null : Identity.of(user);
  }

  /** Returns the user if its password is in plain text or has been verified before. */
  private @Nullable User withoutHashing(Accounts current, Login login) {
    String presented = presented(current, login);
    for (User user : current.withPasswords(login.user())) {
      if (user.proof() instanceof Proof.Password known) {
        Secret secret = known.secret();
        if (secret.isSlow() ? verified.contains(secret, presented) : secret.matches(presented)) {
          return user;
        }
      }
    }
    return null;
  }

  /**
   * If any password is hashed, wrong passwords and unknown users also take the slow path, so that
   * response times reveal nothing.
   */
  private static boolean needsSlowCheck(Accounts current, Login login) {
    return !login.other()
        && !current.rules().mapsCertificates()
        && (!login.nkey().isEmpty() || current.maxBcryptCost() > 0);
  }

  private @Nullable User authenticateSlow(Accounts current, Login login) {
    if (!login.nkey().isEmpty()) {
      User user = current.rules().user(login.nkey());
      return user != null
              && user.proof() instanceof Proof.Key known
              && known.key().verify(login.nonce(), login.signature())
          ? user
          : null;
    }
    User meanwhile = withoutHashing(current, login);
    if (meanwhile != null) {
      return meanwhile; // Verified while this check was queued, perhaps by another node.
    }
    String presented = presented(current, login);
    int decoys = current.maxPasswords();
    for (User user : current.withPasswords(login.user())) {
      if (user.proof() instanceof Proof.Password known && known.secret().isSlow()) {
        decoys--;
        if (matches(known.secret(), presented)) {
          verified.add(known.secret(), presented);
          return user;
        }
      }
    }
    // Every refusal costs the same, whether the user has two passwords, one, or does not exist.
    for (; decoys > 0; decoys--) {
      matches(Secret.decoy(current.maxBcryptCost()), presented);
    }
    return null;
  }

  private boolean matches(Secret slow, String presented) {
    hashWork.addAndGet(1L << slow.cost());
    return slow.matches(presented);
  }

  /** Returns the total number of bcrypt rounds computed. */
  long hashWork() {
    return hashWork.get();
  }

  private static String presented(Accounts current, Login login) {
    return current.rules().tokenUser() == null ? login.password() : login.token();
  }

  private Verdict refusal(Login login) {
    refused.incrementAndGet();
    Duration byAddress = delays.recordFailure(login.from());
    Duration byName = login.user().isEmpty() ? Duration.ZERO : delays.recordFailure(login.user());
    return new Verdict.Refused(Durations.max(byAddress, byName));
  }

  /** Stops the thread pools and discards queued checks. */
  @Override
  public void close() {
    hashes.close();
    signatures.close();
    handshakes.close();
  }
}
