package io.holdfast.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.compatibility.Client.Access;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Checks exclusion and token order as holders enter and leave. Thread-safe. */
final class LockInvariants {
  private final Map<Access, Integer> holders = new EnumMap<>(Access.class);
  private final Map<Access, String> newestTokens = new EnumMap<>(Access.class);

  /** Returns the highest token so far. Any acquisition that starts later must exceed it. */
  synchronized String newestToken(Access access) {
    return newestTokens.getOrDefault(access, "");
  }

  synchronized void enter(Access access, String token, String newestAtStart) {
    assertAfter(newestAtStart, token);
    List<Access> conflicts =
        switch (access) {
          case MUTEX -> List.of(Access.MUTEX);
          case PERMIT -> List.of();
          case READ -> List.of(Access.WRITE);
          case WRITE -> List.of(Access.READ, Access.WRITE);
        };
    for (Access other : conflicts) {
      assertEquals(
          0, holders.getOrDefault(other, 0), other + " holders when " + access + " was granted");
      assertAfter(newestToken(other), token);
    }
    int count = holders.merge(access, 1, Integer::sum);
    assertTrue(access != Access.PERMIT || count <= Client.PERMITS, count + " permits are held");
    if (token.compareTo(newestToken(access)) > 0) {
      newestTokens.put(access, token);
    }
  }

  synchronized void leave(Access access) {
    holders.merge(access, -1, Integer::sum);
  }

  private static void assertAfter(String earlier, String token) {
    assertTrue(token.compareTo(earlier) > 0, "token " + token + " was granted after " + earlier);
  }
}
