package io.holdfast.console.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.Leases;
import io.holdfast.locks.internal.protocol.HostLabel;
import io.holdfast.node.HoldfastNode;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LeasesViewTest {
  @Test
  void shouldFindALeaseByOneOfItsKeys() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).http(0).start();
        var leases = Leases.on(node.store(), options -> options.owner("billing"))) {
      leases.grant(Duration.ofHours(1)).put("other", Bytes.EMPTY);
      var lease = leases.grant(Duration.ofHours(1));
      for (int i = 0; i < 7; i++) {
        lease.put("k" + i, Bytes.EMPTY);
      }

      var view = URI.create(node.httpUrl().orElseThrow() + "/ui/api/leases?bucket=leases&q=k6");
      Map<String, Object> page;
      try (var body = view.toURL().openStream()) {
        page = JSON.std.mapFrom(body);
      }

      assertEquals(1, page.get("total"));
      var row = (Map<?, ?>) ((List<?>) page.get("rows")).get(0);
      assertEquals(lease.ref().key(), row.get("key"));
      assertEquals("billing on " + HostLabel.HERE, row.get("owner"));
      assertEquals(List.of("k0", "k1", "k2", "k3", "k4"), row.get("keys"));
      assertEquals(7, row.get("keyCount"));
      assertTrue((int) row.get("remaining") > 3_000_000, row::toString);
    }
  }
}
