package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.raft.internal.engine.Member;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A membership or health request between peers, encoded as {@link #MARK}, a type byte and fields.
 */
public sealed interface PeerQuestion {
  /** The first byte, which distinguishes this from a forwarded batch. */
  int MARK = 0xC1;

  /** Requests a health report. */
  record GetHealth() implements PeerQuestion {}

  /** Requests the maximum heap size. */
  record GetHeap() implements PeerQuestion {}

  /** Succeeds if the node supports a state format. */
  record CheckFormat(int format) implements PeerQuestion {}

  /** Requests the time on the node's clock. Nodes without format 9 reject this request. */
  record GetClock() implements PeerQuestion {}

  /** Requests a leadership transfer to {@code to}. */
  record LetLead(Member to) implements PeerQuestion {}

  /** Requests that the directory with ID {@code claim} be admitted as {@code member}. */
  record MayJoin(Member member, long claim) implements PeerQuestion {}

  /** Reports the sender's new peer address. */
  record HaveMoved(Member member, String host, int port) implements PeerQuestion {}

  /** A response to a request. */
  sealed interface Answer {
    /**
     * A node's health report.
     *
     * @param term the highest known term
     * @param leads whether the node is leader
     * @param voters the voters, or empty if it is not leader
     * @param coming the target voters of a configuration change in progress
     * @param applied the last applied index
     * @param room whether the node accepts ordinary writes; see {@link ClusterLog#isReady}
     * @param release the software version
     * @param clients the client address, or empty if none
     * @param disk how quickly the node syncs its log
     */
    record Health(
        long term,
        boolean leads,
        Set<Member> voters,
        Set<Member> coming,
        long applied,
        boolean room,
        String release,
        String clients,
        DiskSpeed disk)
        implements Answer {
      /** Copies the sets. */
      public Health {
        voters = Set.copyOf(voters);
        coming = Set.copyOf(coming);
      }
    }

    /** The request succeeded. */
    record Done() implements Answer {}

    /** The time on a node's clock. */
    record Time(WallTime now) implements Answer {}

    /** A node's maximum heap size. */
    record Heap(long bytes) implements Answer {}

    /**
     * The request was rejected.
     *
     * @param forGood whether retrying is pointless
     */
    record Refused(boolean forGood, String why) implements Answer {}
  }

  /** Returns whether {@code bytes} encode a request of this type. */
  static boolean is(byte[] bytes) {
    return bytes.length > 0 && (bytes[0] & 0xff) == MARK;
  }

  /** Encodes this request. */
  default byte[] encode() {
    var out = new BinaryWriter(32);
    out.u8(MARK);
    switch (this) {
      case LetLead lead -> {
        out.u8(2);
        write(out, lead.to());
      }
      case MayJoin join -> {
        out.u8(3);
        write(out, join.member());
        out.fixed64(join.claim());
      }
      case HaveMoved moved -> {
        out.u8(4);
        write(out, moved.member());
        out.string(moved.host());
        out.varint(moved.port());
      }
      case GetHeap _ -> out.u8(5);
      case CheckFormat check -> {
        out.u8(6);
        out.varint(check.format());
      }
      case GetHealth _ -> out.u8(7);
      case GetClock _ -> out.u8(8);
    }
    return out.toArray();
  }

  /**
   * Decodes a request.
   *
   * @throws DamagedException if it is malformed or unsupported
   */
  static PeerQuestion read(byte[] bytes) {
    var in = new BinaryReader("peer request", ByteBuffer.wrap(bytes));
    in.u8();
    int kind = in.u8();
    PeerQuestion question =
        switch (kind) {
          // Release 0.12.0 asks with kind 1 while it waits for a removal.
          case 1, 7 -> new GetHealth();
          case 2 -> new LetLead(member(in));
          case 3 -> new MayJoin(member(in), in.fixed64());
          case 4 -> new HaveMoved(member(in), in.string(), in.unsignedInt());
          case 5 -> new GetHeap();
          case 6 -> new CheckFormat(in.unsignedInt());
          case 8 -> new GetClock();
          default -> throw in.unknown("kind", 1, kind, "1 to 8");
        };
    in.end();
    return question;
  }

  /** Encodes a response. */
  static byte[] encode(Answer answer) {
    var out = new BinaryWriter(64);
    out.u8(MARK);
    switch (answer) {
      case Answer.Health health -> {
        boolean withDisk = health.disk() != DiskSpeed.UNKNOWN;
        out.u8(withDisk ? 5 : 1);
        out.varint(health.term());
        out.bool(health.leads());
        out.list(List.copyOf(health.voters()), voter -> write(out, voter));
        out.list(List.copyOf(health.coming()), voter -> write(out, voter));
        out.varint(health.applied());
        out.bool(health.room());
        out.string(health.release());
        out.string(health.clients());
        if (withDisk) {
          out.u8(health.disk().code());
        }
      }
      case Answer.Refused refused -> {
        out.u8(3);
        out.bool(refused.forGood());
        out.string(refused.why());
      }
      case Answer.Heap heap -> {
        out.u8(4);
        out.varint(heap.bytes());
      }
      case Answer.Time time -> {
        out.u8(6);
        out.fixed64(time.now().epochNanos());
      }
      default -> out.u8(2);
    }
    return out.toArray();
  }

  /**
   * Decodes a response.
   *
   * @throws DamagedException if it is malformed or unsupported
   */
  static Answer answer(byte[] bytes) {
    var in = new BinaryReader("peer response", ByteBuffer.wrap(bytes));
    int mark = in.u8();
    if (mark != MARK) {
      throw in.unknown("mark", 1, mark, String.valueOf(MARK));
    }
    int kind = in.u8();
    Answer answer =
        switch (kind) {
          case 1, 5 ->
              new Answer.Health(
                  in.varint(),
                  in.bool(),
                  new HashSet<>(in.list(() -> member(in))),
                  new HashSet<>(in.list(() -> member(in))),
                  in.varint(),
                  in.bool(),
                  in.string(),
                  in.string(),
                  kind == 5 ? DiskSpeed.of(in.u8()) : DiskSpeed.UNKNOWN);
          case 2 -> new Answer.Done();
          case 3 -> new Answer.Refused(in.bool(), in.string());
          case 4 -> new Answer.Heap(in.unsigned());
          case 6 -> new Answer.Time(new WallTime(in.fixed64()));
          default -> throw in.unknown("kind", 1, kind, "1 to 6");
        };
    in.end();
    return answer;
  }

  private static void write(BinaryWriter out, Member member) {
    out.varint(member.number());
    out.varint(member.incarnation());
  }

  private static Member member(BinaryReader in) {
    return new Member(in.unsignedInt(), in.unsignedInt());
  }
}
