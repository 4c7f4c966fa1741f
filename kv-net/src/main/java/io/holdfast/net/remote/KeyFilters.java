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
      if (distinct.stream().noneMatch(other -> !other.equals(filter) && Subjects.covers(other, filter))) {
        asked.add(filter);
      }
    }
    for (int i = 0; i < asked.size(); i++) {
      for (int j = i + 1; j < asked.size(); j++) {
        if (Subjects.overlap(asked.get(i), asked.get(j))) {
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

  
  }
