package io.holdfast.raft.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupHandleTest {
  private final UnavailableException hung = new UnavailableException("the disk hangs");

  private final List<String> closed = new ArrayList<>();
  private final GroupHandle<String> seat = new GroupHandle<>(closed::add);

  @Test
  void shouldCloseAGroupThatOpensAfterItsNodeHasStopped() {
    assertTrue(seat.stop(hung));
    seat.closeGroup();
    assertEquals(List.of(), closed);

    var refused = assertThrows(UnavailableException.class, () -> seat.set("group"));

    assertSame(hung, refused.getCause());
    assertEquals(List.of("group"), closed);
    assertNull(seat.group());
  }

  @Test
  void shouldIgnoreASecondStopAndStillCloseTheRaftGroup() {
    seat.set("group");

    assertTrue(seat.stop(hung));
    assertFalse(seat.stop(new UnavailableException("the same, seen by another thread")));
    assertEquals("group", seat.group(), "what is under way still asks it");
    seat.closeGroup();

    assertEquals(List.of("group"), closed);
  }
}
