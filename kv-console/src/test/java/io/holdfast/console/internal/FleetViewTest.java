package io.holdfast.console.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.config.internal.rollout.InstanceReports;
import io.holdfast.kv.BucketConfig;
import io.holdfast.node.HoldfastNode;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FleetViewTest {
  @Test
  void shouldListAnInstanceWithAFailedRefreshFirstAndNotAsUpToDate() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).http(0).start()) {
      node.store().createBucket(BucketConfig.of("app"));
      var reports = node.store().createBucket(BucketConfig.of(InstanceReports.bucketName("app")));
      reports.put("web-1", "revision=0\nstate=CURRENT\n");
      reports.put("web-2", "revision=0\nstate=CURRENT\nfailed=mail,pool\n");
      reports.put("web-3", "revision=0\nstate=CURRENT\nrestart=pool.max\n");

      var url = URI.create(node.httpUrl().orElseThrow() + "/ui/api/config?bucket=app").toURL();
      try (var body = url.openStream()) {
        Map<String, Object> page = JSON.std.mapFrom(body);

        assertEquals(1, page.get("current"));
        var first = (Map<?, ?>) ((List<?>) page.get("rows")).get(0);
        assertEquals("web-2", first.get("name"));
        assertEquals(false, first.get("current"));
        assertEquals(List.of("mail", "pool"), first.get("failedBeans"));
        var second = (Map<?, ?>) ((List<?>) page.get("rows")).get(1);
        assertEquals("needs a restart", second.get("verdict"));
        assertEquals(List.of("pool.max"), second.get("needsRestart"));
      }
    }
  }
}
