package io.holdfast.cli.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.cli.Holdfast;
import io.holdfast.kv.BucketConfig;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.internal.ChildJvm;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which settings an agent hands to callers, who have no login of their own. */
@Tag("extended")
@Timeout(120)
class ServedSettingsTest {
  @ParameterizedTest
  @CsvSource({
    "HOLDFAST_TOKEN, --ttl=10s, 403",
    "HOLDFAST_TOKEN, --settings=shop, 200",
    "UNRELATED, --settings=other, 403",
    "UNRELATED, --ttl=10s, 200"
  })
  void shouldServeOnlyNamedBucketsIfItHasALogin(String variable, String option, int status)
      throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      node.store().createBucket(BucketConfig.of("shop")).put("db.password", "hunter2");
      var builder =
          ChildJvm.with("-XX:TieredStopAtLevel=1")
              .process(
                  Holdfast.class, "agent", "--port=0", "--url", node.url().orElseThrow(), option);
      builder.environment().put(variable, "any");
      Process agent = builder.start();
      try {
        String url = agent.inputReader().readLine().replace("listening on ", "");
        var request = HttpRequest.newBuilder(URI.create(url + "/v1/watch/settings/shop")).build();

        var response =
            HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString());

        assertEquals(status, response.statusCode(), response.body());
        assertEquals(status == 200, response.body().contains("hunter2"));
      } finally {
        agent.destroyForcibly().waitFor();
      }
    }
  }
}
