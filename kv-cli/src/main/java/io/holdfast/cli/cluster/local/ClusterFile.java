package io.holdfast.cli.cluster.local;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.cli.support.Fields;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.raft.internal.storage.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The file that lists a local cluster's nodes. Immutable.
 *
 * @param bootstrapped whether the cluster has been bootstrapped; after that no node may start with
 *     an empty directory, since it would have forgotten its Raft vote (guarantee G13)
 */
record ClusterFile(List<NodePorts> nodes, boolean bootstrapped) {
  static final String NAME = "cluster.json";
  static final String DRAFT = NAME + ".new";

  ClusterFile {
    nodes = List.copyOf(nodes);
  }

  static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(NAME));
  }

  static ClusterFile read(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    String text = Files.readString(file);
    try {
      Map<String, Object> fields = JSON.std.mapFrom(text);
      var nodes = new ArrayList<NodePorts>();
      if (fields.get("nodes") instanceof List<?> listed) {
        for (Object each : listed) {
          nodes.add(node((Map<?, ?>) each));
        }
      }
      if (!nodes.isEmpty()) {
        return new ClusterFile(nodes, Boolean.TRUE.equals(fields.get("begun")));
      }
    } catch (IOException | ClassCastException | NullPointerException e) {
      throw unreadable(file, e);
    }
    throw unreadable(file, null);
  }

  private static NodePorts node(Map<?, ?> fields) {
    return new NodePorts(
        String.class.cast(field(fields, "name")),
        Integer.class.cast(field(fields, "clients")),
        Integer.class.cast(field(fields, "peers")),
        Integer.class.cast(field(fields, "pages")));
  }

  private static Object field(Map<?, ?> fields, String name) {
    return Objects.requireNonNull(fields.get(name), name);
  }

  private static InvalidArgumentException unreadable(Path file, @Nullable Throwable cause) {
    var error =
        new InvalidArgumentException(
            file + " is not a valid file from 'holdfast cluster start': use another directory");
    if (cause != null) {
      error.initCause(cause);
    }
    return error;
  }

  /** Replaces the file atomically and durably. */
  void write(Path directory) throws IOException {
    var fields =
        Fields.of("begun", bootstrapped)
            .and("nodes", nodes.stream().map(ClusterFile::fields).toList());
    Path draft = directory.resolve(DRAFT);
    Files.writeString(draft, JSON.std.asString(fields) + "\n", CREATE, TRUNCATE_EXISTING, SYNC);
    Files.move(draft, directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
    Disk.real().syncFolder(directory.toAbsolutePath());
  }

  private static Map<String, Object> fields(NodePorts node) {
    return Fields.of("name", node.name())
        .and("clients", node.clients())
        .and("peers", node.peers())
        .and("pages", node.http());
  }
}
