package io.holdfast.cli.cluster.init;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.CertificateExpiry;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import picocli.CommandLine.Command;

/** Renews the certificates. Keys stay, so each node changes one file and clients change nothing. */
@Command(
    name = "renew",
    mixinStandardHelpOptions = true,
    description = {
      "Renew the certificates that 'cluster init' wrote.",
      "Also renews the CA's if it would expire before them. Never replaces a key."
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
    X509Certificate trusted = cluster.certificate("ca.pem");
    var files = new HashMap<String, String>();
    for (String file : cluster.nodeCertificates()) {
      X509Certificate node = cluster.certificate(file);
      if (!CertificateExpiry.signed(trusted, node)) {
        throw new InvalidArgumentException(
            "cannot renew %s, which ca.pem did not sign: renew it at its own CA"
                .formatted(cluster.path(file)));
      }
      files.put(file, authority.renew(node));
    }
    var next = new ArrayList<>(List.of(deliver(cluster)));
    Instant trustedEnd = trusted.getNotAfter().toInstant();
    if (trustedEnd.isBefore(authority.nodeEnd())) {
      String renewed = authority.own().certificate();
      files.put("ca.pem", renewed);
      for (String folder : cluster.folders()) {
        // A node may trust further CAs, which replacing its file would drop.
        var unused = cluster.certificate(folder + "/ca.pem");
        files.put(folder + "/ca.pem", renewed);
      }
      next.add(
          new Step(
              "The CA's certificate was renewed too. Give clients the new ca.pem; the old one works until %s."
                  .formatted(trustedEnd)));
    }
    next.add(new Step("Check the cluster:", as(cluster, Account.ADMIN, "status")));
    return new Change(
        "Renewed the node certificates until " + authority.nodeEnd() + ".", files, next);
  }
}
