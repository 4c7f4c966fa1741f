package io.holdfast.raft.internal.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Origin;
import io.holdfast.raft.internal.write.ForwardCodec.Reply;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ForwardCodecTest {
  private static final ForwardCodec.Request REQUEST =
      new ForwardCodec.Request(
          5,
          new Origin(-9, 1234),
          List.of(new Command.DeleteBucket("b"), new Command.RemoveRevision("größe", 7)));

  @Test
  void shouldRoundTripRequestsAndReplies() {
    assertEquals(REQUEST, ForwardCodec.request(ForwardCodec.encode(REQUEST)));
    for (Reply reply :
        List.of(
            new Reply.Committed(7),
            new Reply.Refused("die Platte ist voll"),
            new Reply.Unknown())) {
      assertEquals(reply, ForwardCodec.reply(ForwardCodec.encode(reply)));
    }
  }

  @Test
  @Tag("G19")
  void shouldRejectTruncatedMessagesAndOtherVersions() {
    byte[] whole = ForwardCodec.encode(REQUEST);
    for (int length = 0; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThrows(DamagedException.class, () -> ForwardCodec.request(cut));
    }
    whole[0] = 2;
    var newer = assertThrows(DamagedException.class, () -> ForwardCodec.request(whole));
    assertTrue(String.valueOf(newer.getMessage()).contains("version 2"), newer.getMessage());
    assertThrows(DamagedException.class, () -> ForwardCodec.reply(new byte[] {1, 9}));
    assertThrows(DamagedException.class, () -> ForwardCodec.reply(new byte[0]));
  }
}
