package io.holdfast.cli.config;

import io.holdfast.cli.support.SecretText;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.Proof;
import io.holdfast.net.access.SubjectRules;
import io.holdfast.net.access.User;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Parses the {@code authorization} section: a token, one user or a list of users. Single-use. */
final class UserKeys {
  private final SectionReader fields;
  private final boolean mapped;
  private final Set<Path> clear = new LinkedHashSet<>();

  private final List<UnaryOperator<AccessRules>> previousPasswords = new ArrayList<>();

  private UserKeys(SectionReader fields, boolean mapped) {
    this.fields = fields;
    this.mapped = mapped;
  }

  /**
   * Reads the access rules.
   *
   * @param mapped whether users authenticate by certificate instead of password
   * @param clear collects the files that contain a plaintext password or token
   */
  static AccessRules of(SectionReader top, boolean mapped, Set<Path> clear) {
    Node node = top.node("authorization");
    if (node == null) {
      if (mapped) {
        throw top.place()
            .error("'tls.verify_and_map' needs users: add authorization { users [ … ] }");
      }
      return AccessRules.OPEN;
    }
    var keys = new UserKeys(top.section(node, "authorization"), mapped);
    AccessRules rules = keys.rules(top, node);
    clear.addAll(keys.clear);
    return mapped ? rules.byCertificate() : rules;
  }

  private AccessRules rules(SectionReader top, Node node) {
    Node token = fields.node("token");
    List<SectionReader> listed = fields.sections("users");
    Duration timeout = fields.duration(Duration.ofMillis(1), "timeout");
    Permissions fallback =
        PermissionKeys.bySubject(fields, "default_permissions", Permissions.ALL, SubjectRules.ALL);
    boolean single = fields.node("user", "username") != null;
    int ways = (token == null ? 0 : 1) + (listed == null ? 0 : 1) + (single ? 1 : 0);
    if (ways != 1) {
      top.report(
          node,
          "authorization",
          "needs exactly one of users, user with password, or token; found " + ways);
      fields.node("password", "pass");
      fields.node("nkey");
      fields.rejectUnknownKeys();
      return AccessRules.OPEN; // Never used: the reported error rejects the file.
    }
    AccessRules rules;
    if (token != null && !mapped) {
      String text = secret(token, "token", fields);
      rules = fields.at(token, "token", () -> AccessRules.ofToken(text, fallback));
    } else if (token != null) {
      throw fields.error(
          token, "token", "cannot be used with tls.verify_and_map: define users instead");
    } else {
      var users = new ArrayList<User>();
      if (listed == null) {
        users.add(user(fields, fallback));
      } else {
        listed.forEach(
            each -> users.addAll(each.attempt(() -> List.of(closed(each, fallback)), List.of())));
        if (users.size() < listed.size()) {
          fields.rejectUnknownKeys();
          return AccessRules.OPEN; // Never used: the reported errors reject the file.
        }
      }
      rules = top.at(node, "authorization", () -> AccessRules.ofUsers(users));
      for (var previous : previousPasswords) {
        rules = previous.apply(rules);
      }
    }
    fields.rejectUnknownKeys();
    return timeout == null ? rules : rules.timeout(timeout);
  }

  private User closed(SectionReader each, Permissions fallback) {
    User user = user(each, PermissionKeys.of(each, fallback));
    each.rejectUnknownKeys();
    return user;
  }

  private User user(SectionReader each, Permissions permissions) {
    Node name = each.node("user", "username");
    Node password = each.node("password", "pass");
    Node nkey = each.node("nkey");
    if (nkey != null) {
      if (name != null || password != null) {
        throw each.error(nkey, "nkey", "cannot be combined with user or password: remove them");
      }
      String key = each.text(nkey, "nkey");
      return each.at(nkey, "nkey", key, () -> User.withNkey(key, permissions));
    }
    if (name == null) {
      throw each.place().error("a user has neither 'user' nor 'nkey': add one of them");
    }
    String text = each.text(name, "user");
    if (mapped) {
      if (password != null) {
        throw each.error(password, "password", "is not used with tls.verify_and_map: remove it");
      }
      return new User(text, new Proof.Certificate(), permissions);
    }
    if (password == null) {
      throw each.error(
          name, "password", "is missing: add one, preferably hashed with 'holdfast hash'");
    }
    String secret = secret(password, "password", each);
    Node previous = each.node("previous_password");
    if (previous != null) {
      String before = secret(previous, "previous_password", each);
      previousPasswords.add(rules ->
          each.at(previous, "previous_password", () -> rules.previousPassword(text, before)));
    }
    return each.at(password, "password", () -> User.withPassword(text, secret, permissions));
  }

  private String secret(Node node, String key, SectionReader where) {
    String text = where.text(node, key);
    SecretText.doubt(text).ifPresent(doubt -> where.warn(node, key, doubt));
    if (!text.startsWith("$2")) {
      clear.add(node.place().file());
    }
    return text;
  }
}
