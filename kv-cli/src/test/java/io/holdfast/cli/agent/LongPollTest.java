package io.holdfast.cli.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.locks.Leases;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("extended")
class LongPollTest {
  @AutoClose private final RunningAgent agent = new RunningAgent();

  /** Returns the state with which a waiting poll answers a change. */
  private Map<String, Object> after(String topic, Callable<?> change) throws Exception {
    String request = "GET /v1/watch/" + topic;
    Object version = agent.call(request).ok().get("version");
    var poll = agent.start(request + "?wait=1h&version=" + version);
    assertEquals(
        version, agent.call(request + "?wait=100ms&version=" + version).ok().get("version"));
    assertFalse(poll.isDone());
    var _ = change.call();
    return poll.get().ok();
  }

  @Test
  void shouldReportEachLeader() throws Exception {
    var led =
        after(
            "elections/e",
            () -> agent.call("POST /v1/acquire/elections/e?id=x&value=host&ttl=1m").ok());
    assertEquals("host", led.get("value"));

    assertEquals(false, after("elections/e", () -> agent.call("POST /v1/release/x")).get("held"));
  }

  @Test
  void shouldReportMembersThatJoinAndExpire() throws Exception {
    var joined =
        after(
            "groups/g",
            () -> agent.call("POST /v1/acquire/groups/g?id=x&value=host&owner=me&ttl=1m").ok());
    try (var leases = Leases.on(agent.store)) {
      String id = leases.group("g").members().get(0).id();
      assertEquals(
          List.of(Map.of("member", id, "owner", "me", "value", "host")), joined.get("members"));
    }
    assertEquals(
        List.of(), after("groups/g", () -> agent.call("POST /v1/release/x")).get("members"));

    agent.call("POST /v1/acquire/groups/g?ttl=1s").ok();
    var state = agent.call("GET /v1/watch/groups/g").ok();
    if (!List.of().equals(state.get("members"))) {
      state = agent.call("GET /v1/watch/groups/g?version=" + state.get("version")).ok();
    }
    assertEquals(List.of(), state.get("members"));
  }

  @Test
  void shouldStillListGroupMembersRightAfterTheirBucketIsDeleted() throws Exception {
    var joined = after("groups/g", () -> agent.call("POST /v1/acquire/groups/g?id=x&ttl=1m").ok());
    assertEquals(
        joined,
        agent.call("GET /v1/watch/groups/g?wait=500ms&version=" + joined.get("version")).ok());

    agent.store.deleteBucket(Leases.BUCKET);

    assertEquals(joined, agent.call("GET /v1/watch/groups/g").ok());
    agent.call("POST /v1/release/x").ok();
  }

  @Test
  void shouldReportChangedSettings() throws Exception {
    var bucket = agent.store.createBucket(BucketConfig.of("app"));
    bucket.put("size", "1");

    var changed = after("settings/app", () -> bucket.put("size", "2"));

    assertEquals(Map.of("size", "2"), changed.get("values"));
    assertEquals(true, changed.get("current"));
  }

  @Test
  void shouldReturn400WithTheBucketNameWhenTheBucketIsMissing() throws Exception {
    var reply = agent.call("GET /v1/watch/settings/missing");

    assertEquals(400, reply.status());
    assertTrue(reply.fields().get("error").toString().contains("missing"), reply.toString());
  }
}
