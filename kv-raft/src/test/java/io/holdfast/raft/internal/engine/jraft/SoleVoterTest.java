package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.PeerId;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerIds;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G1")
class SoleVoterTest {
  private static final PeerId SELF = PeerIds.of(new Member(1, 0));
  private static final PeerId OTHER = PeerIds.of(new Member(2, 0));

  private final SoleVoter sole = new SoleVoter(SELF, voters -> {});

  @Test
  void shouldBeSoleVoterWhileEveryConfigurationHasOnlyThisNode() {
    sole.onConfiguration(List.of(SELF), null);
    sole.onConfiguration(List.of(SELF), List.of());

    assertTrue(sole.isSoleVoter());
  }

  @Test
  void shouldNeverBeSoleVoterAgainOnceAnotherVoterExisted() {
    sole.onConfiguration(List.of(SELF, OTHER), List.of(SELF));
    sole.onConfiguration(List.of(SELF), List.of());

    assertFalse(sole.isSoleVoter(), "the other one may have acknowledged writes in between");
  }

  @Test
  void shouldNotBeSoleVoterDuringAMembershipChange() {
    sole.onConfiguration(List.of(SELF), List.of(SELF, OTHER));

    assertFalse(sole.isSoleVoter());
  }

  @Test
  void shouldNotBeSoleVoterIfTheVoterIsAReplacementOfThisNode() {
    sole.onConfiguration(List.of(PeerIds.of(new Member(1, 1))), null);

    assertFalse(sole.isSoleVoter());
  }

  @Test
  void shouldNotBeSoleVoterWithoutVoters() {
    sole.onConfiguration(List.of(), null);

    assertFalse(sole.isSoleVoter());
  }
}
