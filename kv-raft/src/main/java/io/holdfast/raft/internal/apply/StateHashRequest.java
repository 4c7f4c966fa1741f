package io.holdfast.raft.internal.apply;

import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import java.nio.ByteBuffer;

/**
 * A leader's request about a peer's state hash, encoded as {@link #MARK}, a type byte and fields.
 */
public sealed interface StateHashRequest {
  /** The first byte, which distinguishes this from forwarded batches and membership requests. */
  int MARK = 0xC2;

  /** Returns the log index of the checkpoint. */
  long index();

  /** Returns the snapshot format version. Hashes of different versions are not comparable. */
  int form();

  /** Requests the state hash at a log index. */
  record GetHash(long index, int form) implements StateHashRequest {}

  /** Reports the majority's hash, which the receiver compares with its own. */
  record MajorityHash(long index, int form, long hash) implements StateHashRequest {}

  /** Reports that no hash has a majority. Sent only if all voters run the sender's release. */
  record NoMajority(long index, int form) implements StateHashRequest {}

  /**
   * The response.
   *
   * @param known whether the node has a matching checkpoint
   * @param hash the hash, or 0 if unknown
   */
  record Response(boolean known, long hash) {
    static final Response UNKNOWN = new Response(false, 0);

    public byte[] encode() {
      var out = new BinaryWriter(16);
      out.u8(MARK);
      out.bool(known);
      out.fixed64(hash);
      return out.toArray();
    }

    /**
     * Decodes a response.
     *
     * @throws io.holdfast.kv.DamagedException if it is malformed or unsupported
     */
    static Response read(byte[] bytes) {
      var in = new BinaryReader("state hash response", ByteBuffer.wrap(bytes));
      int mark = in.u8();
      if (mark != MARK) {
        throw in.unknown("mark", 1, mark, String.valueOf(MARK));
      }
      var answer = new Response(in.bool(), in.fixed64());
      in.end();
      return answer;
    }
  }

  /** Returns whether {@code bytes} encode a state hash request. */
  static boolean is(byte[] bytes) {
    return bytes.length > 0 && (bytes[0] & 0xff) == MARK;
  }

  default byte[] encode() {
    var out = new BinaryWriter(32);
    out.u8(MARK);
    out.u8(this instanceof NoMajority ? 3 : this instanceof MajorityHash ? 2 : 1);
    out.fixed64(index());
    out.varint(form());
    if (this instanceof MajorityHash majority) {
      out.fixed64(majority.hash());
    }
    return out.toArray();
  }

  /**
   * Decodes a request.
   *
   * @throws io.holdfast.kv.DamagedException if it is malformed or unsupported
   */
  static StateHashRequest read(byte[] bytes) {
    var in = new BinaryReader("state hash request", ByteBuffer.wrap(bytes));
    in.u8();
    int kind = in.u8();
    StateHashRequest question =
        switch (kind) {
          case 1 -> new GetHash(in.fixed64(), in.unsignedInt());
          case 2 -> new MajorityHash(in.fixed64(), in.unsignedInt(), in.fixed64());
          case 3 -> new NoMajority(in.fixed64(), in.unsignedInt());
          default -> throw in.unknown("kind", 1, kind, "1 to 3");
        };
    in.end();
    return question;
  }
}
