package io.holdfast.net.access;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients against the current {@link AccessRules}. Thread-safe.
 *
 * <p>Plain-text passwords are compared on the calling thread. Bcrypt hashes and signatures are
 * verified on a small thread pool, round-robin by client address, so that a flood from one address
 * does not delay others. Verified passwords are cached to avoid hashing them again.
 */
public final class Gate implements AutoCloseable {
  private volatile AccessRules rules;
  private final LoginExecutor executor = new LoginExecutor();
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
    this.rules = rules;
  }

  /** {@return the current rules} */
  public AccessRules rules() {
    return rules;
  }

  /**
   * Replaces the rules for future logins and for {@link #mayStay}.
   *
   * @param changed the new rules
   */
  public void rules(AccessRules changed) {
    rules = changed;
    verified.clear();
  }

  /**
   * Checks an authenticated client against the current rules.
   *
   * @param identity the result of its login
   * @return whether the client may stay connected
   */
  public boolean mayStay(Identity identity) {
    return rules.stillAccepts(identity);
  }

  /** {@return the number of rejected logins so far} */
  public int refused() {
    return refused.get();
  }

  /**
   * Authenticates a client without blocking.
   *
   * @param login the credentials that the client presented
   * @param waiting whether the client is still connected; if not, a queued check is skipped and
   *     {@code answer} is not called
   * @param answer receives the result once, on the calling thread or later on a pool thread
   */
  public void check(Login login, BooleanSupplier waiting, Consumer<Verdict> answer) {
    AccessRules current = rules;
    Identity known = authenticateFast(current, login);
    if (known != null) {
      answer.accept(new Verdict.Admitted(known));
      return;
    }
    if (!needsSlowCheck(current, login)) {
      answer.accept(refusal(login));
      return;
    }
    boolean queued =
        executor.offer(
            login.from(),
            () -> {
              if (waiting.getAsBoolean()) {
                User user = authenticateSlow(current, login);
                answer.accept(
                    user == null ? refusal(login) : new Verdict.Admitted(user.identity()));
              }
            });
    if (!queued) {
      answer.accept(refusal(login));
    }
  }

  /** Returns the identity if it can be established without a slow check, otherwise null. */
  private @Nullable Identity authenticateFast(AccessRules current, Login login) {
    if (!current.requireLogin()) {
      return Identity.ANYONE;
    }
    if (login.other()) {
      return null;
    }
    if (current.mapCertificates()) {
      User user = current.firstOf(login.certificateNames());
      return user == null
          ? null
          : new Identity(user.name(), user.permissions(), new Proof.Certificate());
    }
    User named = named(current, login);
    if (named != null && login.nkey().isEmpty() && named.proof() instanceof Proof.Password known) {
      Secret secret = known.secret();
      String presented = presented(current, login);
      boolean right =
          secret.isSlow() ? verified.contains(secret, presented) : secret.matches(presented);
      return right ? named.identity() : null;
    }
    return null;
  }

  /**
   * If any password is hashed, wrong passwords and unknown users also take the slow path, so that
   * response times reveal nothing.
   */
  private static boolean needsSlowCheck(AccessRules current, Login login) {
    return !login.other()
        && !current.mapCertificates()
        && (!login.nkey().isEmpty() || current.maxBcryptCost() > 0);
  }

  private @Nullable User authenticateSlow(AccessRules current, Login login) {
    if (!login.nkey().isEmpty()) {
      User user = current.user(login.nkey());
      return user != null
              && user.proof() instanceof Proof.Key known
              && known.key().verify(login.nonce(), login.signature())
          ? user
          : null;
    }
    User named = named(current, login);
    String presented = presented(current, login);
    if (named != null && named.proof() instanceof Proof.Password known && known.secret().isSlow()) {
      if (!matches(known.secret(), presented)) {
        return null;
      }
      verified.add(known.secret(), presented);
      return named;
    }
    matches(Secret.decoy(current.maxBcryptCost()), presented);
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

  private static @Nullable User named(AccessRules current, Login login) {
    User holder = current.tokenUser();
    return holder == null ? current.user(login.user()) : holder;
  }

  private static String presented(AccessRules current, Login login) {
    return current.tokenUser() == null ? login.password() : login.token();
  }

  private Verdict refusal(Login login) {
    refused.incrementAndGet();
    Duration byAddress = delays.recordFailure(login.from());
    Duration byName = login.user().isEmpty() ? Duration.ZERO : delays.recordFailure(login.user());
    return new Verdict.Refused(byAddress.compareTo(byName) > 0 ? byAddress : byName);
  }

  /** Stops the thread pool and discards queued checks. */
  @Override
  public void close() {
    executor.close();
  }
}
