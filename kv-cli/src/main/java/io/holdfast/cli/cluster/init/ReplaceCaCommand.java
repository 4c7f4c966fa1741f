package io.holdfast.cli.cluster.init;

import static io.holdfast.cli.cluster.init.ClusterFiles.quoted;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Replaces the CA and the node keys. Nodes and clients that are one stage apart can always connect
 * to each other.
 */
@Command(
    name = "replace-ca",
    description = {
      "Replace the CA and every node's key, in three stages.",
      "Each stage prints what to do before the next. "
          + "A stage that is out of order exits with 1. Holders keep their locks."
    },
    footer = "%nExample: holdfast cluster replace-ca --dir secure trust")
public final class ReplaceCaCommand extends DirectoryCommand {
  /** The key of the new CA, from the first stage until the second. */
  private static final String NEW_KEY = "ca-new.key";

  /** The certificates to drop, from the first stage until the third. */
  private static final String OLD = "ca-old.pem";

  @Parameters(
      paramLabel = "STAGE",
      description =
          "First 'trust' (trust a new CA as well), then 'sign' (give the nodes new keys), then"
              + " 'drop' (stop trusting the old CA).")
  private String stage;

  @Override
  String request() {
    return "replace-ca " + stage;
  }

  @Override
  Change plan(ClusterDirectory cluster) throws IOException, GeneralSecurityException {
    return switch (stage) {
      case "trust" -> trust(cluster);
      case "sign" -> sign(cluster);
      case "drop" -> drop(cluster);
      default ->
          throw new InvalidArgumentException(
              "'" + stage + "' is not a stage: use trust, sign or drop");
    };
  }

  private static Change trust(ClusterDirectory cluster)
      throws IOException, GeneralSecurityException {
    var files = new HashMap<String, String>();
    if (!cluster.has(NEW_KEY)) {
      if (cluster.has(OLD)) {
        throw new AlreadyExistsException(
            "the nodes already have keys from a new CA: finish with the stage 'drop'");
      }
      var old = cluster.nodeCertificates().stream().map(cluster::issuer).distinct().toList();
      var created = new CertificateAuthority(Instant.now()).own();
      files.putAll(cluster.trusting(any -> false, created.certificate()));
      files.put(NEW_KEY, created.key());
      files.put(OLD, CertificateAuthority.pem(old));
    }
    return new Change(
        "Stage 1 of 3: ca.pem has the old and the new CA.",
        files,
        List.of(
            deliver(cluster),
            new Step("Give every client the new ca.pem. Holdfast's clients need no restart."),
            next(cluster, "When every node and client has it, replace the keys:", "sign")));
  }

  private static Change sign(ClusterDirectory cluster)
      throws IOException, GeneralSecurityException {
    requireBegun(cluster);
    var files = new HashMap<String, String>();
    if (cluster.has(NEW_KEY)) {
      CertificateAuthority authority = cluster.authority(NEW_KEY);
      for (String file : cluster.nodeCertificates()) {
        var issued = authority.replace(cluster.certificates(file).get(0));
        files.put(file, issued.certificate());
        files.put(file.replaceFirst("pem$", "key"), issued.key());
      }
      files.put("ca.key", cluster.read(NEW_KEY));
      files.put(NEW_KEY, "");
    }
    return new Change(
        "Stage 2 of 3: the nodes have new keys, and certificates from the new CA.",
        files,
        List.of(
            deliver(cluster),
            next(cluster, "When every node has logged the reload, drop the old CA:", "drop")));
  }

  private static Change drop(ClusterDirectory cluster)
      throws IOException, GeneralSecurityException {
    requireBegun(cluster);
    List<PublicKey> old =
        cluster.certificates(OLD).stream().map(X509Certificate::getPublicKey).toList();
    for (String file : cluster.nodeCertificates()) {
      if (old.contains(cluster.issuer(file).getPublicKey())) {
        throw new AlreadyExistsException(
            "the old CA signed %s, so that node would be refused: run %s first"
                .formatted(
                    cluster.path(file),
                    cluster.has(NEW_KEY) ? "the stage 'sign'" : "'holdfast cluster renew'"));
      }
    }
    // Every file gets the new CA, in case one was restored from before the first stage.
    CertificateAuthority authority = cluster.authority();
    var current = cluster.certificates("ca.pem").stream().filter(authority::owns).toList();
    Map<String, String> files =
        cluster.trusting(
            each -> old.contains(each.getPublicKey()) || authority.owns(each),
            CertificateAuthority.pem(current));
    files.put(OLD, "");
    return new Change(
        "Stage 3 of 3: ca.pem no longer has the old CA.",
        files,
        List.of(
            deliver(cluster),
            new Step("Give every client the new ca.pem."),
            new Step(
                "If a key has leaked, restart the nodes one at a time to close the connections that are already open."),
            new Step("Check the cluster:", as(cluster, Account.ADMIN, "status"))));
  }

  private static void requireBegun(ClusterDirectory cluster) {
    if (!cluster.has(OLD)) {
      throw new NotFoundException(
          "no replacement of the CA is in progress: it has finished, or it has not begun. To begin one, run the stage 'trust'");
    }
  }

  private static Step next(ClusterDirectory cluster, String text, String stage) {
    return new Step(
        text, "holdfast cluster replace-ca --dir %s %s".formatted(quoted(cluster.path("")), stage));
  }
}
