package io.holdfast.cli.server;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.storage.PlainReason;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The sources of a server's settings, retained for reloading. Immutable.
 *
 * @param file the configuration file, or null
 * @param tls the flags that override the file's TLS section
 * @param cluster the flags that override its cluster section
 */
record ConfigSource(@Nullable Path file, TlsFlags tls, ClusterFlags cluster) {
  /**
   * Parses the file.
   *
   * @throws UnreadableException if it cannot be read
   * @throws InvalidArgumentException if it is invalid
   */
  ServerConfig read() {
    return read(System::getenv, error -> false);
  }

  /** See {@link ServerConfig#read(Path, UnaryOperator, Predicate)}. */
  ServerConfig read(
      UnaryOperator<@Nullable String> environment, Predicate<InvalidArgumentException> ignored) {
    if (file == null) {
      return ServerConfig.NONE;
    }
    try {
      return ServerConfig.read(file, environment, ignored);
    } catch (IOException e) {
      throw new UnreadableException(file, e);
    }
  }

  /** Returns the effective TLS settings from the flags and {@code config}. */
  @Nullable TlsOptions tls(ServerConfig config) {
    return tls.or(config.tls());
  }

  /** Returns the files that a reload reads. */
  List<Path> files(ServerConfig config) {
    var files = new LinkedHashSet<>(config.files());
    TlsOptions clients = tls(config);
    if (clients != null) {
      files.addAll(List.of(clients.certificate(), clients.key()));
      Optional.ofNullable(clients.authorities()).ifPresent(files::add);
    }
    PeerTls peers = cluster.tls(config.settings().cluster().tls());
    if (peers != null) {
      files.addAll(List.of(peers.certificate(), peers.key(), peers.authorities()));
    }
    return List.copyOf(files);
  }

  /** Returns whether there is a configuration file or certificate to reload. */
  boolean reloadable() {
    return file != null || tls.given();
  }

  /** Thrown when the configuration file or an include cannot be read. Counts as a local fault. */
  static final class UnreadableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnreadableException(Path file, IOException cause) {
      super(
          "configuration file "
              + named(file, cause)
              + ": "
              + PlainReason.of(cause)
              + "; set --config to a readable file",
          cause);
    }

    private static String named(Path file, IOException cause) {
      return cause instanceof FileSystemException known && known.getFile() != null
          ? known.getFile()
          : file.toString();
    }
  }
}
