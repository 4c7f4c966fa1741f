package io.holdfast.net.access;

import io.holdfast.kv.Internal;
import io.holdfast.kv.InvalidArgumentException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
  private final int maxBcryptCost;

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
    this.maxBcryptCost =
        tokenUser == null
            ? Stream.concat(users.values().stream(), previous.values().stream())
                .mapToInt(AccessRules::cost)
                .max()
                .orElse(0)
            : cost(tokenUser);
  }

  private static int cost(User user) {
    return user.proof() instanceof Proof.Password password ? password.secret().cost() : 0;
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

  /**
   * {@return a digest of the users, their rights and their password hashes} It omits plain-text
   * passwords, which could be guessed from it.
   */
  @Internal
  public String digest() {
    String text =
        Stream.of(users.values().stream(), previous.values().stream(), Stream.ofNullable(tokenUser))
            .flatMap(
                group -> Stream.concat(group.map(AccessRules::describe).sorted(), Stream.of("")))
            .collect(Collectors.joining("\n"));
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash, 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private static String describe(User user) {
    String hash =
        user.proof() instanceof Proof.Password password && password.secret().isSlow()
            ? new String(password.secret().bytes(), StandardCharsets.UTF_8)
            : "";
    Permissions rights = user.permissions();
    return user.name()
        + hash
        + Stream.of(rights.publish(), rights.subscribe())
            .flatMap(rules -> Stream.of(rules.allow(), rules.deny()))
            .map(TreeSet::new)
            .toList();
  }

  /**
   * {@return whether a client logged in with its user's previous password}
   *
   * @param identity the client's identity
   */
  @Internal
  public boolean isPrevious(Identity identity) {
    User before = previous.get(canonical(identity.name()));
    return before != null && before.identity().equals(identity);
  }

  /** Returns the user once for each of its passwords, the current one first. */
  List<User> withPasswords(String name) {
    return (tokenUser == null
            ? Stream.of(users, previous)
                .flatMap(each -> Stream.ofNullable(each.get(canonical(name))))
            : Stream.of(tokenUser))
        .filter(user -> user.proof() instanceof Proof.Password)
        .toList();
  }

  /** Returns how many passwords a user can have under these rules. */
  int maxPasswords() {
    return previous.isEmpty() ? 1 : 2;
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

  boolean mapCertificates() {
    return byCertificate;
  }

  @Nullable User tokenUser() {
    return tokenUser;
  }

  /** Returns the user with this name, or null. */
  @Nullable User user(String name) {
    return users.get(canonical(name));
  }

  /** Returns the user for the first name that has one, or null. */
  @Nullable User firstOf(List<String> names) {
    for (String name : names) {
      User user = user(name);
      if (user != null) {
        return user;
      }
    }
    return null;
  }

  /** Returns the hashed passwords or token. */
  List<Secret> hashes() {
    var hashes = new ArrayList<Secret>();
    var all = new ArrayList<>(tokenUser == null ? users.values() : List.of(tokenUser));
    all.addAll(previous.values());
    for (User user : all) {
      if (user.proof() instanceof Proof.Password password && password.secret().isSlow()) {
        hashes.add(password.secret());
      }
    }
    return hashes;
  }

  /** Returns the highest bcrypt cost of any password, or 0 if none is hashed. */
  int maxBcryptCost() {
    return maxBcryptCost;
  }

  /** Returns whether an authenticated client would still be accepted, with the same permissions. */
  boolean stillAccepts(Identity identity) {
    if (!requireLogin()) {
      return identity.equals(Identity.ANYONE);
    }
    User now = tokenUser == null ? user(identity.name()) : tokenUser;
    if (now == null || !now.permissions().equals(identity.permissions())) {
      return false;
    }
    return identity.proof() instanceof Proof.Certificate
        ? byCertificate && now.name().equals(identity.name())
        : !byCertificate && (now.identity().equals(identity) || isPrevious(identity));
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
