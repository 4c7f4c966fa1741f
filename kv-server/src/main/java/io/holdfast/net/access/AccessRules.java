package io.holdfast.net.access;

import io.holdfast.kv.InvalidArgumentException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The authentication settings of a server. Immutable.
 *
 * <p>If there are no users and no token, clients connect anonymously and have all permissions.
 */
public final class AccessRules {
  /** The default authentication timeout. */
  public static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Rules that accept every client without authentication. */
  public static final AccessRules OPEN = new AccessRules(Map.of(), Map.of(), null, false, TIMEOUT);

  private final Map<String, User> users;

  /** Users with the password that they had before, by the same key as in {@link #users}. */
  private final Map<String, User> previous;

  private final @Nullable User tokenUser;
  private final boolean byCertificate;
  private final Duration timeout;

  private AccessRules(
      Map<String, User> users,
      Map<String, User> previous,
      @Nullable User tokenUser,
      boolean byCertificate,
      Duration timeout) {
    this.users = users;
    this.previous = previous;
    this.tokenUser = tokenUser;
    this.byCertificate = byCertificate;
    this.timeout = timeout;
  }

  /**
   * Creates rules that accept only the given users.
   *
   * @param users the users, with distinct names
   * @return the rules
   * @throws InvalidArgumentException if {@code users} is empty or contains a name twice
   */
  public static AccessRules ofUsers(Collection<User> users) {
    if (users.isEmpty()) {
      throw new InvalidArgumentException(
          "the list of users is empty, so no client could connect: add a user or remove the list");
    }
    var byName = new LinkedHashMap<String, User>();
    for (User user : users) {
      if (byName.put(canonical(user.name()), user) != null) {
        throw new InvalidArgumentException(
            "user '" + user.name() + "' is defined twice: remove or rename one");
      }
    }
    return new AccessRules(byName, Map.of(), null, false, TIMEOUT);
  }

  /**
   * Creates rules that accept any client that presents a token.
   *
   * @param token the token, in plain text or as a bcrypt hash
   * @param permissions the permissions of these clients
   * @return the rules
   * @throws InvalidArgumentException if the token is empty or a malformed hash
   */
  public static AccessRules ofToken(String token, Permissions permissions) {
    return new AccessRules(
        Map.of(),
        Map.of(),
        new User("token", new Proof.Password(Secret.of(token)), permissions),
        false,
        TIMEOUT);
  }

  /** {@return a copy that identifies users by the names in their TLS client certificates} */
  public AccessRules byCertificate() {
    return new AccessRules(users, previous, tokenUser, true, timeout);
  }

  /**
   * Returns a copy with a different authentication timeout.
   *
   * @param limit how long a client may take to authenticate
   * @return the new rules
   */
  public AccessRules timeout(Duration limit) {
    return new AccessRules(users, previous, tokenUser, byCertificate, limit);
  }

  /**
   * Returns a copy in which a user may also log in with its previous password. Clients that used it
   * stay connected, so a password can be changed without interrupting them.
   *
   * @param name a user with a password
   * @param password the previous password, as it was configured: in plain text or as a bcrypt hash
   * @return the new rules
   * @throws InvalidArgumentException if there is no such user, or the password is malformed
   */
  public AccessRules previousPassword(String name, String password) {
    User user = user(name);
    if (user == null || !(user.proof() instanceof Proof.Password)) {
      throw new InvalidArgumentException(
          "user '"
              + name
              + "' has no password, so it cannot have a previous one: add the user first");
    }
    var changed = new LinkedHashMap<>(previous);
    changed.put(canonical(name), User.withPassword(user.name(), password, user.permissions()));
    return new AccessRules(users, changed, tokenUser, byCertificate, timeout);
  }

  /** {@return whether clients must authenticate} */
  public boolean requireLogin() {
    return !users.isEmpty() || tokenUser != null;
  }

  /** {@return whether any user has an nkey, in which case clients are sent a nonce to sign} */
  public boolean takeNkeys() {
    return users.values().stream().anyMatch(user -> user.proof() instanceof Proof.Key);
  }

  /** {@return how long a client may take to authenticate} */
  public Duration timeout() {
    return timeout;
  }

  /** {@return whether users are identified by the names in their TLS client certificates} */
  public boolean mapsCertificates() {
    return byCertificate;
  }

  /** {@return the users, or none if clients present a token or nothing} */
  public List<User> users() {
    return List.copyOf(users.values());
  }

  /** {@return the user as which clients with the token act, or null if there is no token} */
  public @Nullable User tokenUser() {
    return tokenUser;
  }

  /**
   * Finds a user.
   *
   * @param name its name
   * @return the user, or null
   */
  public @Nullable User user(String name) {
    return users.get(canonical(name));
  }

  /**
   * Finds a user as it was before its password changed.
   *
   * @param name its name
   * @return the user with its {@linkplain #previousPassword previous password}, or null
   */
  public @Nullable User previousUser(String name) {
    return previous.get(canonical(name));
  }

  /** Normalizes X.500 distinguished names, which have several equivalent spellings. */
  private static String canonical(String name) {
    if (name.indexOf('=') < 0) {
      return name;
    }
    try {
      return new X500Principal(name).getName(X500Principal.CANONICAL);
    } catch (IllegalArgumentException e) {
      return name;
    }
  }

  @Override
  public String toString() {
    return "AccessRules[" + (requireLogin() ? users.keySet() : "open") + "]";
  }
}
