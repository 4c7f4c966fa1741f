package io.holdfast.kv.internal.engine.table;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;

/** Tests that a prefix query finds each key once while its chunk splits. */
@JCStressTest
@Outcome(id = "64", expect = ACCEPTABLE, desc = "found every old key once")
@Outcome(expect = FORBIDDEN, desc = "lost or repeated a key")
@State
public class SortedKeysSplitTest {
  private static final List<String> KEYS =
      IntStream.range(0, SortedKeys.CHUNK_KEYS).mapToObj(i -> "b." + (100 + i)).toList();

  private final SortedKeys index = new SortedKeys();

  {
    KEYS.forEach(index::add);
  }

  @Actor
  public void split() {
    index.add("a.1");
  }

  @Actor
  public void read(I_Result result) {
    var found = new ArrayList<String>();
    index.under("b.", found::add);
    result.r1 = found.size();
  }
}
