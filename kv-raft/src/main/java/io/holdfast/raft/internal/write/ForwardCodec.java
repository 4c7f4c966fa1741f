package io.holdfast.raft.internal.write;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.CommandCodec;
import io.holdfast.kv.internal.engine.command.Origin;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes forwarded writes and the leader's replies. */
final class ForwardCodec {
  static final int VERSION = 1;
  private static final int TYPICAL_COMMAND_BYTES = 128;

  private ForwardCodec() {}

  /**
   * A forwarded batch.
   *
   * @param term the only term in which it may be appended
   * @param origin lets the follower recognize the applied entry
   */
  record Request(long term, Origin origin, List<Command> commands) {}

  /** The leader's reply to a forwarded batch. */
  sealed interface Reply {
    /**
     * The batch was committed.
     *
     * @param committed a commit index that includes it, or 0 if unknown
     */
    record Committed(long committed) implements Reply {}

    /** The batch was rejected and will never be written. */
    record Refused(String reason) implements Reply {}

    /** The batch was not written because the receiver is not leader in that term. */
    record NotLeader() implements Reply {}

    /** The outcome is unknown. The follower determines it from the entries it applies. */
    record Unknown() implements Reply {}
  }

  static byte[] encode(Request request) {
    var out = new BinaryWriter(32 + TYPICAL_COMMAND_BYTES * request.commands().size());
    out.u8(VERSION);
    out.fixed64(request.term());
    out.fixed64(request.origin().run());
    out.varint(request.origin().number());
    out.list(request.commands(), command -> CommandCodec.write(out, command));
    return out.toArray();
  }

  /**
   * Decodes a request.
   *
   * @throws DamagedException if it is malformed or has a newer version
   */
  static Request request(byte[] bytes) {
    var in = new BinaryReader("forwarded batch", ByteBuffer.wrap(bytes));
    try {
      version(in);
      var request =
          new Request(
              in.fixed64(),
              new Origin(in.fixed64(), in.varint()),
              in.list(() -> CommandCodec.read(in)));
      in.end();
      return request;
    } catch (InvalidArgumentException e) {
      throw in.nonsense(e);
    }
  }

  static byte[] encode(Reply reply) {
    var out = new BinaryWriter(64);
    out.u8(VERSION);
    if (reply instanceof Reply.Refused refused) {
      out.u8(2);
      out.string(refused.reason());
    } else if (reply instanceof Reply.Committed taken) {
      out.u8(1);
      out.varint(taken.committed());
    } else {
      out.u8(reply instanceof Reply.NotLeader ? 4 : 3);
    }
    return out.toArray();
  }

  /**
   * Decodes a reply.
   *
   * @throws DamagedException if it is malformed or has a newer version
   */
  static Reply reply(byte[] bytes) {
    var in = new BinaryReader("answer to a forwarded batch", ByteBuffer.wrap(bytes));
    version(in);
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new Reply.Committed(in.remaining() == 0 ? 0 : in.varint());
      case 2 -> new Reply.Refused(in.string());
      case 3 -> new Reply.Unknown();
      case 4 -> new Reply.NotLeader();
      default -> throw in.unknown("kind", 1, kind, "1 to 4");
    };
  }

  private static void version(BinaryReader in) {
    int version = in.u8();
    if (version != VERSION) {
      throw in.unknown("version", 1, version, String.valueOf(VERSION));
    }
  }
}
