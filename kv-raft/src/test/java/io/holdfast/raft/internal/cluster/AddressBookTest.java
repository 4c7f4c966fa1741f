package io.holdfast.raft.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.raft.internal.engine.Member;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AddressBookTest {
  private static final InetSocketAddress FIRST = InetSocketAddress.createUnresolved("a", 1);
  private static final InetSocketAddress SECOND = InetSocketAddress.createUnresolved("b", 2);

  /** It has a vote until the leader has changed the voters, which needs its answers. */
  @Test
  void shouldResolveTheAddressOfANodeThatIsBeingRemoved() {
    Roster both = Roster.founding(new TreeMap<>(Map.of("n1", FIRST, "n2", SECOND)));
    var book = new AddressBook(Map.of(), both);
    var leaving = new Member(2, 0).endpoint();

    assertTrue(book.learn(new Roster(1, 3, both.without("n2").nodes())));

    assertEquals(SECOND, book.find(leaving));
    assertNull(book.find(new Member(3, 0).endpoint()));
  }

  /** Otherwise there might be no majority to remove its vote. */
  @Test
  void shouldAcceptARemovedNodeOnlyWhileItIsStillAVoter() {
    Roster both = Roster.founding(new TreeMap<>(Map.of("n1", FIRST, "n2", SECOND)));
    var book = new AddressBook(Map.of(), both);
    var leaving = new Member(2, 0);
    book.voting(Set.of(new Member(1, 0), leaving));
    book.learn(new Roster(1, 3, both.without("n2").nodes()));
    assertNull(book.refusal(leaving.endpoint()));

    book.voting(Set.of(new Member(1, 0)));

    assertNotNull(book.refusal(leaving.endpoint()));
  }

  @Test
  void shouldReturnDisplayNamesForCurrentReplacedAndRemovedNodes() {
    Roster initial =
        Roster.NONE
            .with("east", InetSocketAddress.createUnresolved("localhost", 7001))
            .with("west", InetSocketAddress.createUnresolved("localhost", 7002));
    var names = new AddressBook(Map.of(), initial);
    names.learn(new Roster(1, 3, initial.renewed("east").without("west").nodes()));

    assertEquals("east", names.nameOf(new Member(1, 1).endpoint()));
    assertEquals("east (incarnation 0)", names.nameOf(new Member(1, 0).endpoint()));
    assertEquals("west", names.nameOf(new Member(2, 0).endpoint()));
    assertEquals("unknown:0", names.nameOf(new Endpoint("unknown", 0)));
  }
}
