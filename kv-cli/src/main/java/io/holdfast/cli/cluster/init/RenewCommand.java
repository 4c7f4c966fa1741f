package io.holdfast.cli.cluster.init;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import picocli.CommandLine.Command;

/** Renews the certificates. Keys stay, so each node changes one file and clients change nothing. */
@Command(
    name = "renew",
    description = {
      "Renew the certificates that 'cluster init' wrote.",
      "Also renews the CA's if it would expire before them, or is not valid yet. "
          + "Never replaces a key."
    },
    footer = "%nExample: holdfast cluster renew --dir secure")
public final class RenewCommand extends DirectoryCommand {
  @Override
  String request() {
    return "renew";
  }

  @Override
  Change plan(ClusterDirectory cluster) throws IOException, GeneralSecurityException {
    CertificateAuthority authority = cluster.authority();
    var files = new HashMap<String, String>();
    for (String file : cluster.nodeCertificates()) {
      var _ = cluster.issuer(file);
      files.put(file, authority.renew(cluster.certificates(file).get(0)));
    }
    var next = new ArrayList<>(List.of(deliver(cluster)));
    var trusted = cluster.certificates("ca.pem").stream().filter(authority::owns).toList();
    Instant trustedStart =
        trusted.stream()
            .map(each -> each.getNotBefore().toInstant())
            .min(Comparator.naturalOrder())
            .orElseThrow();
    boolean early = trustedStart.isAfter(Instant.now());
    Instant trustedEnd =
        trusted.stream()
            .map(each -> each.getNotAfter().toInstant())
            .max(Comparator.naturalOrder())
            .orElseThrow();
    if (early || trustedEnd.isBefore(authority.nodeEnd())) {
      files.putAll(cluster.trusting(authority::owns, authority.own().certificate()));
      next.add(
          new Step(
              early
                  ? ("The CA's certificate was not valid before %s, so it was renewed too. Give clients the"
                          + " new ca.pem. If this machine's clock is wrong, first correct it and renew again.")
                      .formatted(trustedStart)
                  : "The CA's certificate was renewed too. Give clients the new ca.pem; the old one works until %s."
                      .formatted(trustedEnd)));
    }
    next.add(new Step("Check the cluster:", as(cluster, Account.ADMIN, "status")));
    return new Change(
        "Renewed the node certificates until " + authority.nodeEnd() + ".", files, next);
  }
}
