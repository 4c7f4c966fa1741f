package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerIdentityTest {
  private static final Map<String, String> GREETINGS =
      Map.of(
          "nats a", "{'cluster':'a'}",
          "nats b", "{'cluster':'b'}",
          "nats alone", "{}",
          "not nats", "HTTP/1.1 400 Bad Request",
          "holdfast 1", "{'cluster':'a','holdfast':{'cluster_id':'1'}}",
          "holdfast 1 renamed", "{'cluster':'b','holdfast':{'cluster_id':'1'}}",
          "holdfast 2", "{'cluster':'a','holdfast':{'cluster_id':'2'}}",
          "holdfast without id", "{'cluster':'a','holdfast':{}}",
          "holdfast alone", "{'holdfast':{}}");

  private static ServerIdentity of(String server) {
    String json = Objects.requireNonNull(GREETINGS.get(server)).replace('\'', '"');
    return ServerIdentity.of("INFO " + json + " \r");
  }

  @ParameterizedTest
  @CsvSource({
    "nats a, nats a, true",
    "nats a, nats b, false",
    "nats a, nats alone, false",
    "nats a, not nats, false",
    "nats a, holdfast 1, false",
    "holdfast 1, nats a, false",
    "holdfast 1, holdfast 1 renamed, true",
    "holdfast 1, holdfast 2, false",
    "holdfast 1, holdfast alone, false",
    "holdfast 1, holdfast without id, true",
    "holdfast alone, holdfast 1, true",
    "holdfast without id, holdfast 1 renamed, false"
  })
  void shouldAdmitOnlyNodesOfTheSameCluster(String known, String other, boolean admitted) {
    assertEquals(admitted, of(known).admits(of(other)));
  }
}
