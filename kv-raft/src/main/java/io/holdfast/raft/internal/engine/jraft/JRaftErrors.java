package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;

/**
 * Classifies JRaft failures (guarantee G6). Only rejections before an entry is appended are
 * definite; all others are indeterminate. JRaft uses some codes for both, so the message is checked
 * too.
 */
public final class JRaftErrors {
  private static final String NOT_LEADER = "Is not leader.";
  private static final String OTHER_TERM = "expected_term=";

  private JRaftErrors() {}

  static HoldfastException ofProposal(Status status) {
    return neverAppended(status)
        ? new UnavailableException(
            "not written: " + reason(status) + "; try again, the commands had no effect")
        : new IndeterminateException(
            "it is not known whether the commands took effect: "
                + reason(status)
                + "; read the key before retrying");
  }

  public static UnavailableException ofRead(Status status) {
    return new UnavailableException(
        "the read could not be confirmed: " + reason(status) + "; try again");
  }

  /**
   * Returns whether the entry was rejected before appending, because this node is not leader, is
   * closing, is transferring leadership or has a full disk queue. It can then be proposed again.
   */
  static boolean neverAppended(Status status) {
    return switch (status.getRaftError()) {
      case ENODESHUTDOWN, EBUSY -> true;
      case EPERM ->
          status.getErrorMsg().equals(NOT_LEADER) || status.getErrorMsg().startsWith(OTHER_TERM);
      default -> false;
    };
  }

  private static String reason(Status status) {
    RaftError code = status.getRaftError();
    return "Raft error " + code + " (" + status.getErrorMsg() + ")";
  }
}
