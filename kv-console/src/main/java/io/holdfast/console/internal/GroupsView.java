package io.holdfast.console.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.locks.Group;
import io.holdfast.locks.internal.protocol.GroupKeys;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.net.internal.json.JsonBody;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** The groups of one bucket, and the members of one group. */
final class GroupsView {
  private static final int MAX_OWNERS = 3;

  private GroupsView() {}

  static Bytes all(Query query) throws InterruptedException {
    var owners = new TreeMap<String, List<String>>();
    for (Entry member : query.entries(List.of(LockLayout.MEMBERS)).items()) {
      // Any writer can store such a key, so its name need not be one that a client would accept.
      String key = member.key();
      var keys = new GroupKeys(LockKeys.name(key), key.substring(0, key.lastIndexOf('.') + 1));
      owners.computeIfAbsent(keys.name(), name -> new ArrayList<>()).add(LockRecord.label(member));
    }
    var rows =
        owners.entrySet().stream()
            .filter(group ->
                query.matches(group.getKey()) || group.getValue().stream().anyMatch(query::matches))
            .toList();
    return JsonBody.of(body ->
        query.page(
            body,
            rows,
            (row, group) ->
                row.text("name", group.getKey())
                    .number("members", group.getValue().size())
                    .texts(
                        "owners", group.getValue().stream().sorted().limit(MAX_OWNERS).toList())));
  }

  static Bytes one(Query query) throws InterruptedException {
    var keys = GroupKeys.of(query.parameter("name"));
    List<Entry> rows =
        query.entries(List.of(keys.filter())).items().stream()
            .filter(entry -> query.matches(LockRecord.label(entry)))
            .sorted(
                Comparator.comparing((Entry entry) -> LockRecord.label(entry))
                    .thenComparing(Entry::key))
            .toList();
    return JsonBody.of(body ->
        query.page(
            body,
            rows,
            (row, entry) -> {
              Group.Member member = keys.member(entry);
              row.text("id", member.id())
                  .text("owner", LockRecord.label(entry))
                  .number("since", entry.created().toEpochMilli());
              ValuePreview.write(row, keys.name(), member.value(), ValuePreview.SHORT);
            }));
  }
}
