package io.holdfast.console.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.Leases;
import io.holdfast.locks.internal.protocol.HostLabel;
import io.holdfast.node.HoldfastNode;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupsViewTest {
  private static final String HOST = " on " + HostLabel.HERE;

  @Test
  void shouldListAndSearchGroupsAndTheirMembers() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).http(0).start();
        var first = Leases.on(node.store(), options -> options.owner("web-1"));
        var second = Leases.on(node.store(), options -> options.owner("web-2"))) {
      first.group("eu.web").join(Bytes.utf8("10.0.0.1:80"));
      second.group("eu.web").join(Bytes.utf8("10.0.0.2:80"));
      second.group("batch").join(Bytes.EMPTY);

      assertEquals(
          List.of(
              Map.of("name", "batch", "members", 1, "owners", List.of("web-2" + HOST)),
              Map.of(
                  "name",
                  "eu.web",
                  "members",
                  2,
                  "owners",
                  List.of("web-1" + HOST, "web-2" + HOST))),
          rows(node, "groups?bucket=leases"));
      assertEquals(1, rows(node, "groups?bucket=leases&q=web-1").size());

      List<?> members = rows(node, "group?bucket=leases&name=eu.web&q=web-2");
      assertEquals(1, members.size());
      var value = (Map<?, ?>) ((Map<?, ?>) members.get(0)).get("value");
      assertEquals("10.0.0.2:80", value.get("text"));
    }
  }

  private static List<?> rows(HoldfastNode node, String view) throws IOException {
    try (var body =
        URI.create(node.httpUrl().orElseThrow() + "/ui/api/" + view).toURL().openStream()) {
      return (List<?>) JSON.std.mapFrom(body).get("rows");
    }
  }
}
