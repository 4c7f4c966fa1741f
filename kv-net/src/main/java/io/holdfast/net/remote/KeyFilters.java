package io.holdfast.net.remote;

import io.holdfast.kv.Names;
import io.holdfast.net.protocol.Subjects;
import java.util.ArrayList;
import java.util.List;

/**
 * Adapts a watch's filters for a consumer, which rejects overlapping filters. Redundant filters are dropped. If the rest still overlap, the client requests all keys and filters locally.
 * @param asked the filters sent to the server
 * @param wanted the caller's filters
 */
record KeyFilters(List<String> asked, List<String> wanted) {
  static KeyFilters of(List<String> wanted) {
    wanted.forEach(Names::checkFilter);
    var distinct = wanted.stream().distinct().toList();
    var asked = new ArrayList<String>();
    for (String filter : distinct) {
      if (distinct.stream().noneMatch(other -> !other.equals(filter) && covers(other, filter))) {
        asked.add(filter);
      }
    }
    for (int i = 0; i < asked.size(); i++) {
      for (int j = i + 1; j < asked.size(); j++) {
        if (overlap(asked.get(i).split("\\.", -1), asked.get(j).split("\\.", -1))) {
          return new KeyFilters(List.of(">"), List.copyOf(distinct));
        }
      }
    }
    return new KeyFilters(List.copyOf(asked), List.copyOf(distinct));
  }

  /**
 * Returns the filters to send, given whether the server supports more than one.
 */
  List<String> asked(boolean several) {
    return several || asked.size() == 1 ? asked : List.of(">");
  }

  boolean match(String key) {
    for (String filter : wanted) {
      if (Subjects.matches(filter, key)) {
        return true;
      }
    }
    return false;
  }

  
  private static boolean covers(String outer, String inner) {
    String[] outerTokens = outer.split("\\.", -1);
    String[] innerTokens = inner.split("\\.", -1);
    for (int i = 0; i < outerTokens.length; i++) {
      if (i >= innerTokens.length) {
        return false;
      }
      if (outerTokens[i].equals(">")) {
        return true;
      }
      boolean same = outerTokens[i].equals(innerTokens[i]);
      if (innerTokens[i].equals(">") || !(same || outerTokens[i].equals("*"))) {
        return false;
      }
    }
    return outerTokens.length == innerTokens.length;
  }

  
  private static boolean overlap(String[] one, String[] other) {
    int shorter = Math.min(one.length, other.length);
    for (int i = 0; i < shorter; i++) {
      if (one[i].equals(">") || other[i].equals(">")) {
        return true;
      }
      boolean wild = one[i].equals("*") || other[i].equals("*");
      if (!wild && !one[i].equals(other[i])) {
        return false;
      }
    }
    return one.length == other.length;
  }
}
