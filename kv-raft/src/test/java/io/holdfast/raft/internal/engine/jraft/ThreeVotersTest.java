package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.entity.PeerId;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G1")
class ThreeVotersTest {
  private final ThreeVoters voters = new ThreeVoters(peers(1).get(0));

  @Test
  void shouldNamePartnersOnlyInTheTermThatItLeads() {
    voters.leading(5, peers(1, 2, 3));

    assertEquals(peers(2, 3), voters.partnersIn(5));
    assertEquals(peers(), voters.partnersIn(4));
    assertEquals(peers(), voters.partnersIn(6));
  }

  @Test
  void shouldNameNoPartnersUnlessItIsOneOfThreeVoters() {
    for (var other : List.of(peers(1, 2), peers(2, 3, 4), peers(1, 2, 3, 4))) {
      voters.leading(5, other);
      assertEquals(peers(), voters.partnersIn(5));
    }
  }

  @Test
  void shouldNameNoPartnersUntilEveryChangeHasEnded() {
    voters.leading(5, peers(1, 2, 3));

    voters.changeStarted();
    voters.changeStarted();
    voters.changeEnded();
    assertEquals(peers(), voters.partnersIn(5));
    voters.committed(peers(1, 2, 4));
    assertEquals(peers(), voters.partnersIn(5));
    voters.changeEnded();

    assertEquals(peers(2, 4), voters.partnersIn(5));
  }

  private static List<PeerId> peers(int... numbers) {
    return Arrays.stream(numbers).mapToObj(number -> new PeerId("node-" + number, 0)).toList();
  }
}
