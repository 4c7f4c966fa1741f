package io.holdfast.simulation;

import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * The connection between a client and the server, with seeded faults. Confined to the simulation
 * thread.
 */
final class Link {
  private final VirtualScheduler world;
  private final SplittableRandom random;
  private final Supplier<FaultPlan> plan;
  private final Supplier<Optional<Fate>> script;
  private final Channel requests;
  private final Channel replies;
  private boolean up = true;

  /** Creates a link. {@code script} can override the random fate of each request. */
  Link(
      VirtualScheduler world,
      SplittableRandom random,
      Supplier<FaultPlan> plan,
      Supplier<Optional<Fate>> script) {
    this.script = script;
    this.world = world;
    this.random = random;
    this.plan = plan;
    this.requests = new Channel(world);
    this.replies = new Channel(world);
  }

  FaultPlan plan() {
    return plan.get();
  }

  boolean up() {
    return up;
  }

  void setUp(boolean newUp) {
    up = newUp;
  }

  Fate drawFate() {
    return script.get().orElseGet(this::drawn);
  }

  private Fate drawn() {
    var faults = plan.get();
    double draw = random.nextDouble();
    if ((draw -= faults.lostRequests()) < 0) {
      return Fate.LOST;
    }
    if ((draw -= faults.lateRequests()) < 0) {
      return Fate.LATE;
    }
    if ((draw -= faults.lostReplies()) < 0) {
      return Fate.UNANSWERED;
    }
    return draw - faults.duplicates() < 0 ? Fate.DOUBLED : Fate.DELIVERED;
  }

  boolean drawCut() {
    return draw(plan.get().watchCuts());
  }

  boolean draw(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }

  /** Returns a random duration up to {@code longest}. */
  Duration drawUpTo(Duration longest) {
    return longest.isZero() ? longest : Duration.ofNanos(random.nextLong(longest.toNanos() + 1));
  }

  /** Delivers a request in order, unless the link is down on arrival. */
  void request(Runnable arrival) {
    requests.send(drawDelay(), () -> deliver(arrival));
  }

  /** Delivers a request late and out of order. */
  void lateRequest(Runnable arrival) {
    world.schedule(drawUpTo(plan.get().lateDelay()), () -> deliver(arrival));
  }

  /** Delivers a reply in order, unless the link is down on arrival. */
  void reply(Runnable arrival) {
    reply(arrival, () -> {});
  }

  /** Delivers a reply, or runs {@code lost} if the link is down on arrival. */
  void reply(Runnable arrival, Runnable lost) {
    replies.send(drawDelay(), up(arrival, lost));
  }

  private Runnable up(Runnable arrival, Runnable lost) {
    return () -> (up ? arrival : lost).run();
  }

  private void deliver(Runnable arrival) {
    if (up) {
      arrival.run();
    }
  }

  private Duration drawDelay() {
    var faults = plan.get();
    return drawUpTo(draw(faults.slow()) ? faults.slowDelay() : faults.delay());
  }
}
