package io.holdfast.cli.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.agent.RunningAgent.Reply;
import io.holdfast.kv.BucketConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Checks {@code docs/agent-openapi.yaml} against the agent. */
@Timeout(60)
class OpenApiTest {
  @AutoClose private final RunningAgent agent = new RunningAgent();
  private final Object document;

  /** The operations by method and path, such as {@code POST /v1/renew/}. */
  private final Map<String, Map<?, ?>> operations = new TreeMap<>();

  OpenApiTest() throws IOException {
    document =
        new Load(LoadSettings.builder().build())
            .loadFromString(Files.readString(Path.of("..", "docs", "agent-openapi.yaml")));
    at(document, "paths")
        .forEach((path, methods) ->
            ((Map<?, ?>) methods)
                .forEach((method, operation) ->
                    operations.put(
                        (method.equals("get") ? "GET " : "POST ")
                            + path.toString().replaceAll("\\{.*", ""),
                        (Map<?, ?>) operation)));
  }

  /** Follows keys and references. */
  private Map<?, ?> at(Object node, Object... keys) {
    Map<?, ?> map = (Map<?, ?>) node;
    if (map.get("$ref") instanceof String reference) {
      map = at(document, (Object[]) reference.substring(2).split("/", -1));
    }
    for (Object key : keys) {
      assertNotNull(map.get(key), key + " is not among " + map.keySet());
      map = at(map.get(key));
    }
    return map;
  }

  private List<Map<?, ?>> queryParameters(Map<?, ?> operation) {
    var found = new ArrayList<Map<?, ?>>();
    if (operation.get("parameters") instanceof List<?> parameters) {
      parameters.forEach(parameter -> found.add(at(parameter)));
    }
    found.removeIf(parameter -> !parameter.get("in").equals("query"));
    return found;
  }

  @Test
  void shouldDescribeExactlyTheAgentsRoutesAndParameters() {
    var served = new TreeMap<String, Set<String>>();
    agent.agent.routes.forEach(route ->
        served.put(route.method() + " " + route.path(), new TreeSet<>(route.parameters())));
    var described = new TreeMap<String, Set<String>>();
    operations.forEach((route, operation) ->
        described.put(
            route,
            new TreeSet<>(
                queryParameters(operation).stream()
                    .map(each -> (String) each.get("name"))
                    .toList())));

    assertEquals(served, described);
  }

  @Test
  void shouldMatchTheAgentsActualResponsesToTheExampleRequests() throws Exception {
    agent.store.createBucket(BucketConfig.of("held")).put("size", "1");
    List<String> kinds = List.of("locks", "elections", "groups");
    for (String kind : kinds) {
      agent.call("POST /v1/acquire/" + kind + "/held?ttl=1m&id=" + kind).ok();
    }
    int count = 0;
    for (var each : operations.entrySet()) {
      String route = each.getKey();
      String id = "example" + count++;
      String name = route.startsWith("GET") ? "held" : route.contains("renew") ? "locks" : id;
      var query = new StringJoiner("&", "?", "");
      for (Map<?, ?> parameter : queryParameters(each.getValue())) {
        if (parameter.get("name").equals("receipt")) {
          continue;
        }
        query.add(
            parameter.get("name")
                + "="
                + (parameter.get("name").equals("id") ? id : parameter.get("example")));
      }
      String target = route.endsWith("/") ? route + name : route;

      check(at(each.getValue(), "responses", "200"), 200, agent.call(target + query));
      check(at(each.getValue(), "responses", "default"), 400, agent.call(target + "?unknown=1"));
      agent.call("POST /v1/release/" + id).ok();
    }
    for (String id : kinds) {
      agent.call("POST /v1/release/" + id).ok();
    }
  }

  private void check(Map<?, ?> response, int status, Reply reply) {
    assertEquals(status, reply.status(), reply.toString());
    checkValue(at(response, "content", reply.type(), "schema"), reply.fields());
  }

  private void checkValue(Map<?, ?> schema, Object value) {
    switch ((String) schema.get("type")) {
      case "string" -> assertInstanceOf(String.class, value);
      case "integer" -> assertInstanceOf(Number.class, value);
      case "boolean" -> assertInstanceOf(Boolean.class, value);
      case "array" -> ((List<?>) value).forEach(item -> checkValue(at(schema, "items"), item));
      default -> {
        var fields = (Map<?, ?>) value;
        assertTrue(
            !(schema.get("required") instanceof List<?> names)
                || fields.keySet().containsAll(names),
            fields.toString());
        fields.forEach((name, field) ->
            checkValue(
                schema.containsKey("properties")
                    ? at(schema, "properties", name)
                    : at(schema, "additionalProperties"),
                field));
      }
    }
  }
}
