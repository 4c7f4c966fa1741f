package io.holdfast.raft.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.link.Belonging;
import io.holdfast.simulation.support.TestDepth;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G13")
@Tag("extended")
class FoundingTest {
  private static final int NODES = 3;
  private static final Set<Integer> NUMBERS = Set.of(1, 2, 3);

  /** A directory and the node on it, which can be started again. */
  private static final class Founder {
    final Member self;
    final List<HoldfastException> stopped = new ArrayList<>();
    Birth kept;
    Founding running;

    Founder(int number, long claim) {
      self = new Member(number, 0);
      kept = new Birth.Awaited("place", claim);
      running = start();
    }

    private Founding start() {
      return new Founding(
          self.number(), NUMBERS, kept, text -> kept = Birth.parse(text), stopped::add);
    }

    void restart() {
      running = start();
    }

    Belonging.Verdict hear(Founder other) {
      return running.hear(other.self.endpoint(), other.running.told());
    }

    boolean hasBegun() {
      return kept instanceof Birth.Begun;
    }
  }

  private static List<Founder> founders() {
    var all = new ArrayList<Founder>();
    for (int number = 1; number <= NODES; number++) {
      all.add(new Founder(number, 100 + number));
    }
    return all;
  }

  private static void talk(List<Founder> all) {
    for (int round = 0; round < 3; round++) {
      for (Founder one : all) {
        for (Founder other : all) {
          if (one != other) {
            one.hear(other);
          }
        }
      }
    }
  }

  @Test
  void shouldBootstrapOnceAllInitialMembersKnowEachOther() {
    List<Founder> all = founders();
    talk(all.subList(0, 2));
    assertInstanceOf(Belonging.NotBegun.class, all.get(0).hear(all.get(1)));

    talk(all);

    for (Founder each : all) {
      assertTrue(each.hasBegun());
      assertEquals(all.get(0).kept, each.kept);
      assertInstanceOf(Belonging.Together.class, all.get(0).hear(each));
    }
  }

  /** Each node may have stopped before it learned that the others had agreed. */
  @Test
  void shouldNotTakeALateHandshakeOfAFounderForANewDirectory() {
    List<Founder> all = founders();
    String late = all.get(1).running.told();
    talk(all);

    var verdict = all.get(0).running.hear(all.get(1).self.endpoint(), late);

    assertInstanceOf(Belonging.NotBegun.class, verdict);
  }

  @Test
  void shouldBootstrapAfterAllInitialMembersHaveRestarted() {
    List<Founder> all = founders();
    all.get(0).hear(all.get(1));
    all.get(0).hear(all.get(2));
    all.get(1).hear(all.get(0));
    all.get(2).hear(all.get(0));
    for (Founder each : all) {
      assertInstanceOf(Birth.Agreed.class, each.kept);
      each.restart();
    }

    talk(all);

    assertTrue(all.stream().allMatch(Founder::hasBegun));
  }

  @Test
  void shouldStopAnInitialMemberThatReturnsWithAWipedDirectory() {
    List<Founder> all = founders();
    talk(all);
    var wiped = new Founder(2, 7);

    assertInstanceOf(Belonging.Apart.class, all.get(0).hear(wiped));
    assertInstanceOf(Belonging.Apart.class, wiped.hear(all.get(0)));
    assertInstanceOf(Belonging.Apart.class, wiped.hear(all.get(2)));

    assertEquals(1, wiped.stopped.size());
    String why = String.valueOf(wiped.stopped.get(0));
    assertTrue(why.contains("cluster heal"), why);
  }

  @Test
  void shouldRejectAnInitialMemberWithADifferentMemberList() {
    var one = new Founder(1, 1);
    var told = new Birth.Awaited("elsewhere", 2).text();

    var verdict = one.running.hear(new Member(2, 0).endpoint(), told);

    assertTrue(assertInstanceOf(Belonging.Apart.class, verdict).why().contains("the same list"));
    assertInstanceOf(
        Belonging.Apart.class, one.running.hear(new Member(2, 0).endpoint(), "something else"));
  }

  /**
   * Despite lost and late messages, consensus runs in only one cluster, which includes all nodes.
   */
  @Test
  void shouldNeverBootstrapTwiceIfOneInitialMemberKeepsItsData() {
    int seeds = TestDepth.of(500, 5_000);
    int begun = 0;
    for (int seed = 0; seed < seeds; seed++) {
      var random = new Random(seed);
      List<Founder> all = founders();
      int keeps = random.nextInt(NODES);
      long claim = 1000;
      Set<Birth> together = new HashSet<>();
      // A message may arrive after its sender has stopped.
      var sent = new ArrayList<String[]>();
      for (int step = 0; step < 60; step++) {
        int one = random.nextInt(NODES);
        int other = (one + 1 + random.nextInt(NODES - 1)) % NODES;
        int what = random.nextInt(20);
        if (what == 0 && one != keeps) {
          all.set(one, new Founder(one + 1, ++claim));
        } else if (what == 1) {
          all.get(one).restart();
        } else if (what < 8 && !sent.isEmpty()) {
          String[] late = sent.get(random.nextInt(sent.size()));
          int to = Integer.parseInt(late[1]);
          hear(all.get(to), new Member(Integer.parseInt(late[0]) + 1, 0), late[2], together);
        } else {
          String told = all.get(other).running.told();
          sent.add(new String[] {"" + other, "" + one, told});
          hear(all.get(one), all.get(other).self, told, together);
        }
      }
      int which = seed;
      assertTrue(together.size() <= 1, () -> "seed " + which + ": " + together);
      begun += together.size();
    }
    assertTrue(begun > seeds / 5, "only " + begun + " began");
  }

  private static void hear(Founder one, Member from, String told, Set<Birth> together) {
    if (one.running.hear(from.endpoint(), told) instanceof Belonging.Together) {
      together.add(one.kept);
    }
  }
}
