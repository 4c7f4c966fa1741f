package io.holdfast.cli.cluster.init;

import static io.holdfast.cli.cluster.init.ClusterFiles.quoted;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Writes the directory of another node. */
@Command(
    name = "add-node",
    description = {
      "Write the files of another node, which 'cluster add' then adds.",
      "Prints how to add the node to the cluster and start it."
    },
    footer = "%nExample: holdfast cluster add-node --dir secure kv4")
public final class AddNodeCommand extends DirectoryCommand {
  @Parameters(
      paramLabel = "HOST[:PORT]",
      description = "Client address of the node. Its other ports follow as for 'cluster init'.")
  private String address;

  @Override
  String request() {
    return "add-node " + address;
  }

  @Override
  Change plan(ClusterDirectory cluster) throws IOException, GeneralSecurityException {
    if (cluster.isKubernetes()) {
      throw new InvalidArgumentException(
          "cannot add a node to a Kubernetes secret: the manifest has exactly three members");
    }
    List<String> folders = cluster.folders();
    String newest = folders.get(folders.size() - 1);
    var members = new ArrayList<NodeAddress>();
    ServerConfig.read(cluster.path(newest + "/holdfast.conf"))
        .settings()
        .cluster()
        .nodes()
        .forEach((name, peer) -> members.add(NodeAddress.ofPeer(name, peer)));
    members.sort(Comparator.comparing(NodeAddress::name));
    NodeAddress node = NodeAddress.parse(address, freeName(cluster, members), members);
    for (NodeAddress member : members) {
      // Otherwise repeating the command would add a further node.
      if (member.host().equalsIgnoreCase(node.host()) && !address.equals(node.client())) {
        throw new AlreadyExistsException(
            "node %s is already on %s: for another node there, give a port"
                .formatted(member.name(), member.host()));
      }
    }
    members.add(node);
    var files =
        new HashMap<>(
            ClusterFiles.ofNode(
                node,
                members,
                cluster.authority(),
                CertificateAuthority.pem(cluster.certificates("ca.pem")),
                cluster.read(newest + "/users.conf")));
    // A login that was edited to name other URLs stays as it is.
    String urls =
        "(?m)^(export \\w+_URL='?|holdfast\\.url=)" + Pattern.quote(cluster.url()) + "(?='?$)";
    for (String file : cluster.loginFiles()) {
      String login = cluster.read(file);
      String extended = login.replaceAll(urls, "$0,tls://" + node.client());
      if (!extended.equals(login)) {
        files.put(file, extended);
      }
    }
    return new Change(
        "Prepared node %s.%s"
            .formatted(
                node.name(),
                members.size() % 2 == 0
                    ? " An even number of nodes tolerates no more failures than one node less."
                    : ""),
        files,
        List.of(
            new Step(
                "Add it to the cluster, which prints a token:",
                as(
                    cluster,
                    Account.ADMIN,
                    "cluster add " + node.name() + " " + quoted(node.peer()))),
            new Step(
                "Copy its directory to its host, and start it there with that token:",
                "holdfast server --join TOKEN --config "
                    + quoted(cluster.path(node.name() + "/holdfast.conf")))));
  }

  /** Never returns the name of an existing directory, which may hold a key. */
  private static String freeName(ClusterDirectory cluster, List<NodeAddress> members) {
    List<String> taken = members.stream().map(NodeAddress::name).toList();
    int number = members.size() + 1;
    while (taken.contains("n" + number) || cluster.has("n" + number)) {
      number++;
    }
    return "n" + number;
  }
}
