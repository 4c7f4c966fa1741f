package io.holdfast.cli.cluster;

import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import java.io.PrintWriter;
import picocli.CommandLine.Parameters;

/** A command on one node of a cluster. */
abstract class NodeCommand<T> extends AdminCommand<T> {
  @Parameters(index = "0", paramLabel = "NODE", description = "Name of the node.")
  private String node;

  final String node() {
    return node;
  }

  /** Prints the node's name and one result field as JSON. */
  final void printJson(String field, Object outcome, PrintWriter out) {
    out.println(Json.line(Fields.of("node", node).and(field, outcome)));
    out.flush();
  }
}
