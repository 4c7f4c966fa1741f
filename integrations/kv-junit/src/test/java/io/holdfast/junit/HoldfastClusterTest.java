package io.holdfast.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.UnavailableException;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a cluster that loses a node and gets it back. */
@HoldfastTest
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("extended")
class HoldfastClusterTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  @Test
  void shouldKeepServingWhenTheLeaderStopsAndLetItRejoin(HoldfastCluster cluster) throws Exception {
    Bucket settings = cluster.store().createBucket(BucketConfig.of("settings"));
    settings.put("colour", "green");

    String gone = cluster.stopLeader();

    assertNotEquals(gone, cluster.leader());
    assertReads("green", settings);

    cluster.start(gone);
    String other = gone.equals("n1") ? "n2" : "n1";
    // The majority now depends on the node that came back.
    cluster.stop(other);
    cluster.leader();
    assertReads("green", settings);
  }

  @Test
  void shouldElectANewLeaderAfterAKillAndLetTheOldOneRejoin(HoldfastCluster cluster)
      throws Exception {
    Bucket settings = cluster.store().createBucket(BucketConfig.of("settings"));
    settings.put("colour", "green");

    String killed = cluster.killLeader();

    assertNotEquals(killed, cluster.leader());
    assertReads("green", settings);
    cluster.start(killed);
    // The majority now depends on the node that was killed.
    cluster.kill(killed.equals("n1") ? "n2" : "n1");
    assertReads("green", settings);
  }

  private static void assertReads(String expected, Bucket settings) throws Exception {
    Eventually.until(
        LONG,
        "an answer",
        () -> {
          try {
            assertEquals(expected, settings.get("colour").orElseThrow().value().utf8());
            return true;
          } catch (UnavailableException electing) {
            return false;
          }
        });
  }
}
