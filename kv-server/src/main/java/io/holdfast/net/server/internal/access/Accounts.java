package io.holdfast.net.server.internal.access;

import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.Proof;
import io.holdfast.net.access.Secret;
import io.holdfast.net.access.User;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Looks up the credentials in one version of the {@link AccessRules}. Immutable. */
public final class Accounts {
  private final AccessRules rules;
  private final List<User> previous;
  private final List<Secret> hashes;
  private final int maxBcryptCost;

  /** Indexes the rules. */
  public Accounts(AccessRules rules) {
    this.rules = rules;
    this.previous =
        rules.users().stream()
            .flatMap(user -> Stream.ofNullable(rules.previousUser(user.name())))
            .toList();
    this.hashes =
        Stream.of(rules.users().stream(), Stream.ofNullable(rules.tokenUser()), previous.stream())
            .flatMap(group -> group)
            .flatMap(user ->
                user.proof() instanceof Proof.Password password && password.secret().isSlow()
                    ? Stream.of(password.secret())
                    : Stream.empty())
            .toList();
    this.maxBcryptCost = hashes.stream().mapToInt(Secret::cost).max().orElse(0);
  }

  AccessRules rules() {
    return rules;
  }

  /**
   * {@return a digest of the users, their rights and their password hashes} It omits plain-text
   * passwords, which could be guessed from it.
   */
  public String digest() {
    String text =
        Stream.of(rules.users().stream(), previous.stream(), Stream.ofNullable(rules.tokenUser()))
            .flatMap(group -> Stream.concat(group.map(Accounts::describe).sorted(), Stream.of("")))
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
            .flatMap(each -> Stream.of(each.allow(), each.deny()))
            .map(TreeSet::new)
            .toList();
  }

  /** Returns the user once for each of its passwords, the current one first. */
  List<User> withPasswords(String name) {
    User token = rules.tokenUser();
    return (token == null
            ? Stream.concat(
                Stream.ofNullable(rules.user(name)), Stream.ofNullable(rules.previousUser(name)))
            : Stream.of(token))
        .filter(user -> user.proof() instanceof Proof.Password)
        .toList();
  }

  /** Returns how many passwords a user can have. */
  int maxPasswords() {
    return previous.isEmpty() ? 1 : 2;
  }

  /** Returns the user for the first name that has one, or null. */
  @Nullable User firstOf(List<String> names) {
    return names.stream()
        .flatMap(name -> Stream.ofNullable(rules.user(name)))
        .findFirst()
        .orElse(null);
  }

  /** Returns the hashed passwords or token. */
  List<Secret> hashes() {
    return hashes;
  }

  /** Returns the highest bcrypt cost of any password, or 0 if none is hashed. */
  int maxBcryptCost() {
    return maxBcryptCost;
  }
}
