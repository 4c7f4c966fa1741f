package io.holdfast.node.internal;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.raft.PeerTls;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node would start from its files on disk.
 *
 * @param reason empty if the severity is {@code NONE}
 * @param next the files for peers that a start would probably use, or null for none
 */
public record FileVerdict(Severity severity, String reason, @Nullable PeerTls next) {
  public enum Severity {
    NONE,
    /** No error was found, but the check is incomplete. */
    WARNING,
    ERROR
  }

  /** A check that can also warn, which the supplier in the node's API cannot. */
  public interface Source extends Supplier<Optional<PeerTls>> {
    FileVerdict check();

    @Override
    default Optional<PeerTls> get() {
      FileVerdict verdict = check();
      if (verdict.severity == Severity.ERROR) {
        throw new InvalidArgumentException(verdict.reason);
      }
      return Optional.ofNullable(verdict.next);
    }
  }

  public static FileVerdict valid(@Nullable PeerTls next) {
    return new FileVerdict(Severity.NONE, "", next);
  }

  public static FileVerdict error(Throwable cause) {
    return new FileVerdict(Severity.ERROR, String.valueOf(cause.getMessage()), null);
  }
}
