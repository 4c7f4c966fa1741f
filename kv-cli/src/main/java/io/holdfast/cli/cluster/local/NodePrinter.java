package io.holdfast.cli.cluster.local;

import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;

/** Prints the state of local nodes as text or JSON. */
record NodePrinter(PrintWriter out, boolean json) {
  /** Prints the addresses of a ready node. */
  void serving(LocalNode node) throws IOException {
    long process = node.running().map(ProcessHandle::pid).orElse(0L);
    if (json) {
      out.println(
          Json.line(
              Fields.of("node", node.name())
                  .and("url", node.ports().url())
                  .and("pages", node.ports().httpUrl())
                  .and("process", process)
                  .and("log_file", node.log().toString())));
    } else {
      out.printf(
          "%s is ready at %s (process %s, HTTP %s, log %s)%n",
          node.name(), node.ports().url(), process, node.ports().httpUrl(), node.log());
    }
    out.flush();
  }

  /** Prints that a node was "stopped" or "killed". */
  void ended(LocalNode node, String what) {
    if (json) {
      out.println(Json.line(Fields.of("node", node.name()).and(what, true)));
    } else {
      out.println(node.name() + " " + what);
    }
    out.flush();
  }

  /** Prints the combined client URLs. JSON output omits them, since it has each node's URL. */
  void urls(List<LocalNode> nodes) {
    if (!json) {
      out.println("urls: " + String.join(",", nodes.stream().map(n -> n.ports().url()).toList()));
      out.flush();
    }
  }
}
