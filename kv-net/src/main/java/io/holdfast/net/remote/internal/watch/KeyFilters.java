package io.holdfast.net.remote.internal.watch;

import io.holdfast.kv.Names;
import io.holdfast.net.internal.wire.Subjects;
import java.util.ArrayList;
import java.util.List;

/**
 * Adapts a watch's filters for a consumer, which rejects overlapping filters. Redundant filters are
 * dropped. If the rest still overlap, the client requests all keys and filters locally.
 *
 * @param serverFilters the filters sent to the server
 * @param clientFilters the caller's filters
 */
record KeyFilters(List<String> serverFilters, List<String> clientFilters) {
  static KeyFilters of(List<String> clientFilters) {
    clientFilters.forEach(Names::checkFilter);
    var distinct = clientFilters.stream().distinct().toList();
    var serverFilters = new ArrayList<String>();
    for (String filter : distinct) {
      if (distinct.stream()
          .noneMatch(other -> !other.equals(filter) && Subjects.covers(other, filter))) {
        serverFilters.add(filter);
      }
    }
    for (int i = 0; i < serverFilters.size(); i++) {
      for (int j = i + 1; j < serverFilters.size(); j++) {
        if (Subjects.overlap(serverFilters.get(i), serverFilters.get(j))) {
          return new KeyFilters(List.of(">"), List.copyOf(distinct));
        }
      }
    }
    return new KeyFilters(List.copyOf(serverFilters), List.copyOf(distinct));
  }

  /** Returns the filters to send, given whether the server supports more than one. */
  List<String> serverFilters(boolean several) {
    return several || serverFilters.size() == 1 ? serverFilters : List.of(">");
  }

  boolean match(String key) {
    for (String filter : clientFilters) {
      if (Subjects.matches(filter, key)) {
        return true;
      }
    }
    return false;
  }
}
