package io.holdfast.raft.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.raft.internal.engine.Member;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RosterTest {
  private static final Roster THREE =
      Roster.founding(
          new TreeMap<>(Map.of("b", at("h", 2), "a", at("h", 1), "c", at("fd00::1", 3))));

  private static InetSocketAddress at(String host, int port) {
    return InetSocketAddress.createUnresolved(host, port);
  }

  private static Roster read(Roster written) {
    return Roster.of(new MemberList(written.version() + 1, written.text()));
  }

  @Test
  void shouldRoundTripARoster() {
    Roster changed =
        THREE
            .with("d", at("h", 4))
            .renewed("b")
            .moved("a", at("h", 9))
            .claimed(THREE.require("c"), -5);

    assertEquals(changed.nodes(), read(changed).nodes());
    assertEquals(5, read(changed).nextNumber());
    assertEquals(new Roster(0, 1, java.util.List.of()), Roster.of(MemberList.NONE));
  }

  @Test
  void shouldPreserveTheVersionOneTextFormat() {
    assertEquals(
        "1 4\na 1 0 h 1 0\nb 2 0 h 2 0\nc 3 0 fd00::1 3 0", THREE.text(), "old logs have it");
    assertEquals("[fd00::1]:3", THREE.require("c").address());
  }

  @Test
  void shouldRejectAnUnknownRosterFormat() {
    for (String text : Set.of("2 4", "1", "1 4\na 1 0 h", "1 4\na 1 0 h x 0", "")) {
      assertThrows(DamagedException.class, () -> Roster.of(new MemberList(1, text)), text);
    }
  }

  @Test
  @Tag("G32")
  void shouldNeverReuseANodeNumber() {
    Roster after = THREE.with("d", at("h", 4)).without("d").with("d", at("h", 4));

    assertEquals(new Member(5, 0), after.require("d").member());
  }

  @Test
  @Tag("G32")
  void shouldRejectOnlyRemovedAndReplacedNodes() {
    Roster after = THREE.without("c").renewed("b");

    assertNotNull(after.refusal(new Member(3, 0)));
    assertNotNull(after.refusal(new Member(2, 0)));
    assertNull(after.refusal(new Member(2, 1)));
    assertNull(after.refusal(new Member(1, 0)));
    assertNull(after.refusal(new Member(4, 0)), "a newer list may have it");
    assertNull(after.refusal(new Member(1, 1)), "a newer list may have it");
  }

  @Test
  void shouldCarryAllJoinDataInAToken() {
    Roster roster = read(THREE.with("d", at("h", 4)));
    var token = new JoinToken("cluster", "birth", 4, roster);

    assertEquals(token, JoinToken.parse(" " + token.text() + "\n"));
    String text = token.text();
    for (int at = 8; at < text.length() - 1; at++) {
      char other = text.charAt(at) == 'A' ? 'B' : 'A';
      String wrong = text.substring(0, at) + other + text.substring(at + 1);
      assertThrows(InvalidArgumentException.class, () -> JoinToken.parse(wrong), wrong);
    }
  }

  @Test
  void shouldReadTheHealthRequestThatThePreviousReleaseSendsDuringARemoval() {
    byte[] request = {(byte) PeerQuestion.MARK, 1};

    assertEquals(new PeerQuestion.GetHealth(), PeerQuestion.read(request));
  }

  @Test
  void shouldRoundTripPeerRequestsAndReplies() {
    var member = new Member(3, 2);
    for (PeerQuestion each :
        Set.of(
            new PeerQuestion.GetHealth(),
            new PeerQuestion.LetLead(member),
            new PeerQuestion.MayJoin(member, -7),
            new PeerQuestion.HaveMoved(member, "h", 6222))) {
      assertTrue(PeerQuestion.is(each.encode()));
      assertEquals(each, PeerQuestion.read(each.encode()));
    }
    for (PeerQuestion.Answer each :
        Set.of(
            new PeerQuestion.Answer.Health(
                7, true, Set.of(member), Set.of(), 9, true, "1.0", "h:4222", DiskSpeed.UNKNOWN),
            new PeerQuestion.Answer.Health(
                7, true, Set.of(member), Set.of(), 9, true, "1.0", "h:4222", DiskSpeed.SLOW),
            new PeerQuestion.Answer.Done(),
            new PeerQuestion.Answer.Refused(true, "größer"))) {
      assertEquals(each, PeerQuestion.answer(PeerQuestion.encode(each)));
    }
    assertThrows(DamagedException.class, () -> PeerQuestion.answer(new byte[] {1}));
    assertThrows(
        DamagedException.class, () -> PeerQuestion.read(new byte[] {(byte) PeerQuestion.MARK, 9}));
  }
}
