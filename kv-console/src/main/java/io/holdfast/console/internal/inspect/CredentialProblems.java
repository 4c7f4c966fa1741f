package io.holdfast.console.internal.inspect;

import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.internal.cluster.NodeCredentials;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the problems of the nodes' certificates and users. */
final class CredentialProblems {
  private static final String STATUS = "holdfast status";

  private CredentialProblems() {}

  static List<Problem> of(List<NodeCredentials> nodes, Instant now) {
    var problems = new ArrayList<Problem>();
    problems.addAll(ofExpiry("certificate", nodes, NodeCredentials::certificateEnd, now));
    problems.addAll(ofExpiry("CA certificate", nodes, NodeCredentials::authorityEnd, now));

    Map<String, String> byUsers =
        namesBy(nodes, node -> node.users().isEmpty() ? null : node.users());
    if (byUsers.size() > 1) {
      problems.add(
          problem(
              Kind.USERS_DIFFER,
              "",
              "The nodes have different users, rights or password hashes: "
                  + byUsers.values().stream().sorted().collect(Collectors.joining(" versus ")),
              "Give every node the same users, reload it, and check",
              STATUS));
    }

    var clients = new TreeMap<String, Long>();
    nodes.forEach(node ->
        node.previousPasswords().forEach((user, count) -> clients.merge(user, count, Long::sum)));
    clients.forEach((user, count) ->
        problems.add(
            problem(
                Kind.PREVIOUS_PASSWORD,
                user,
                "User '%s' has %s %s with its previous password"
                    .formatted(user, count, count == 1 ? "connection" : "connections"),
                "Give those clients the new password before you remove the previous one (a client with --password-file needs no restart, and is counted until then), and check",
                STATUS)));
    return problems;
  }

  /** Reports nodes with the same date together, as those of a generated cluster are. */
  private static List<Problem> ofExpiry(
      String what,
      List<NodeCredentials> nodes,
      Function<NodeCredentials, @Nullable Instant> date,
      Instant now) {
    var problems = new ArrayList<Problem>();
    CredentialProblems.<Instant>namesBy(nodes, date)
        .forEach((end, names) -> {
          boolean expired = now.isAfter(end);
          if (now.plus(CertificateExpiry.NOTICE).isAfter(end)) {
            problems.add(
                problem(
                        expired ? Kind.CERTIFICATE_EXPIRED : Kind.CERTIFICATE_EXPIRING,
                        names,
                        "The %s of %s %s at %s"
                            .formatted(what, names, expired ? "expired" : "expires", end),
                        "Renew it at its CA or, in the directory that 'cluster init' wrote, run",
                        "holdfast cluster renew --dir .")
                    .withSince(expired ? end : null));
          }
        });
    return problems;
  }

  /** Joins the names of the nodes that have the same value, and omits those that have none. */
  private static <T extends Comparable<T>> Map<T, String> namesBy(
      List<NodeCredentials> nodes, Function<NodeCredentials, @Nullable T> property) {
    var names = new TreeMap<T, String>();
    for (NodeCredentials node : nodes) {
      T value = property.apply(node);
      if (value != null) {
        names.merge(value, node.node(), (some, more) -> some + ", " + more);
      }
    }
    return names;
  }

  private static Problem problem(
      Kind kind, String name, String summary, String remedy, String command) {
    return new Problem(kind, "", name, summary, remedy, command, Map.of("view", "cluster"));
  }
}
