package io.holdfast.console.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.election.Partitions;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PartitionsViewTest {
  @Test
  void shouldCountPartitionsAndListAFailingOneFirst() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).http(0).start();
        var partitions = Partitions.on(node.store(), options -> options.owner("web-1"))) {
      var _ =
          partitions
              .of("tenants", List.of("a", "b", "z"))
              .run((tenant, hold) -> {
                if (tenant.equals("z")) {
                  throw new IllegalStateException("no database");
                }
                new CountDownLatch(1).await();
              });
      var states =
          List.of(
              Map.of("name", "owned", "partitions", 2), Map.of("name", "failing", "partitions", 1));
      Eventually.until(
          Duration.ofSeconds(60), "a failure", () -> states.equals(page(node).get("states")));

      Map<String, Object> page = page(node);
      var first = (Map<?, ?>) ((List<?>) page.get("rows")).get(0);
      assertEquals("tenants/z", first.get("name"));
      assertTrue(String.valueOf(first.get("reason")).contains("no database"), first.toString());
      assertEquals(List.of(Map.of("name", "web-1", "partitions", 3)), page.get("owners"));
    }
  }

  private static Map<String, Object> page(HoldfastNode node) throws IOException {
    try (var body =
        URI.create(node.httpUrl().orElseThrow() + "/ui/api/partitions").toURL().openStream()) {
      return JSON.std.mapFrom(body);
    }
  }
}
