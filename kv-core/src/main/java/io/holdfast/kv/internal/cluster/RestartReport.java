package io.holdfast.kv.internal.cluster;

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
public record RestartReport(
    String node, List<String> unreachable, String refusal, Trust now, Trust next) {
  /** Begins a refusal that is only a warning. */
  public static final String UNCHECKED = "not checked: ";

  /** The refusal of a node that is still reading its files. */
  public static final String UNFINISHED = UNCHECKED + "reading them has not finished yet";

  /** Copies the list. */
  public RestartReport {
    unreachable = List.copyOf(unreachable);
  }

  /** Returns whether {@link #refusal} only says why the files could not be checked. */
  public boolean isUnchecked() {
    return refusal.startsWith(UNCHECKED);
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
