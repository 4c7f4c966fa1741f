package io.holdfast.net.fuzz;

import java.util.List;

/** The names for one seed's requests, few enough that they often collide. Immutable. */
public record NamePool(List<String> buckets, List<String> keys, List<String> consumers) {
  /**
   * Creates names that are unique to this seed, so that other seeds' leftovers do not interfere.
   */
  public static NamePool of(long seed) {
    String name = "F" + Long.toString(seed, 36);
    return new NamePool(
        List.of(name + "a", name + "b"),
        List.of("k", "a.b", "a.c", "a.b.c", "lease", "x=/_-1", "long." + "y".repeat(400)),
        List.of("c1", "c2", "c3"));
  }

  String bucket(FuzzRandom dice) {
    return dice.oneIn(30) ? dice.of("none", "a b", "", "ä", "x".repeat(251)) : dice.of(buckets);
  }

  /** Mostly a key; sometimes a pattern or what cannot be a key. */
  String key(FuzzRandom dice) {
    return dice.oneIn(12)
        ? dice.of("*", "a.*", ">", "a.>", "", ".", "a..b", "ä", "k k", "z".repeat(513), "😀")
        : dice.of(keys);
  }

  String subject(FuzzRandom dice) {
    return dice.oneIn(15)
        ? dice.of(">", "$KV.>", "$KV.*.k", "*.*.k", "$KV", "other.k", "")
        : "$KV." + bucket(dice) + "." + key(dice);
  }
}
