package io.holdfast.kv.cluster;

import io.holdfast.kv.Internal;
import java.util.Collections;
import java.util.List;

/**
 * What one node reports about its links and files, so that a restart can be checked. Holds no
 * secret. Immutable.
 *
 * @param node the node's name
 * @param unreachable the other nodes that do not answer it
 * @param refusal why it refuses its files on disk, or empty
 * @param now its certificates for peers
 * @param next the certificates that it would use after a restart
 */
@Internal
public record RestartReport(
    String node, List<String> unreachable, String refusal, Trust now, Trust next) {
  /** Copies the list. */
  public RestartReport {
    unreachable = List.copyOf(unreachable);
  }

  /**
   * A node's certificates for peers, as digests of public keys.
   *
   * @param chain its certificate, and the CAs that lead to it
   * @param authorities the CAs that it trusts
   */
  public record Trust(List<String> chain, List<String> authorities) {
    /** That of a node whose peer connections have no TLS. */
    public static final Trust NONE = new Trust(List.of(), List.of());

    /** Copies the lists. */
    public Trust {
      chain = List.copyOf(chain);
      authorities = List.copyOf(authorities);
    }

    /** Returns whether two nodes accept each other's certificate, or both have none. */
    public boolean connectsTo(Trust other) {
      return (equals(NONE) && other.equals(NONE))
          || !(Collections.disjoint(chain, other.authorities)
              || Collections.disjoint(other.chain, authorities));
    }
  }
}
