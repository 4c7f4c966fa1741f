package io.holdfast.cli.agent;

import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.ConfigView;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Waiting;
import io.holdfast.locks.Group;
import io.holdfast.locks.HolderObserver;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The states that callers can read and watch, as JSON fields. */
final class Topics {
  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(3);

  private Topics() {}

  static LongPoll.Topic holder(Locks client, String name) {
    return new LongPoll.Topic(
        () -> client.holderAsync(name).thenApply(holder -> holder(name, holder)),
        changed ->
            client.observe(
                    name,
                    new HolderObserver() {
                      @Override
                      public void onHolder(LockStatus.Holder holder) {
                        changed.run();
                      }

                      @Override
                      public void onFree() {
                        changed.run();
                      }
                    })
                ::close);
  }

  private static Map<String, Object> holder(String name, Optional<LockStatus.Holder> holder) {
    var fields = Fields.of("name", name).and("held", holder.isPresent());
    holder.ifPresent(found -> {
      fields.put("token", found.token().toString());
      fields.put("owner", found.owner());
      Json.putValue(fields, found.value());
    });
    return fields;
  }

  static LongPoll.Topic members(GroupView group, String name) {
    return new LongPoll.Topic(
        () -> group.members().thenApply(members -> members(name, members)), group::subscribe);
  }

  private static Map<String, Object> members(String name, List<Group.Member> members) {
    return Fields.of("name", name).and("members", members.stream().map(Topics::member).toList());
  }

  private static Map<String, Object> member(Group.Member member) {
    var fields = Fields.of("member", member.id()).and("owner", member.owner());
    Json.putValue(fields, member.value());
    return fields;
  }

  static LongPoll.Topic settings(ConfigView view, KeyValueStore store, String bucket) {
    return new LongPoll.Topic(
        () ->
            view.readyAsync(LOAD_TIMEOUT)
                .applyToEither(failIfMissing(view, store, bucket), Function.identity())
                .thenApply(ready -> values(view, bucket))
                .toCompletableFuture(),
        changed -> view.onChange(">", difference -> changed.run())::close);
  }

  /** A view waits for its bucket to appear, which a caller would take for an outage. */
  private static CompletableFuture<ConfigView.State> failIfMissing(
      ConfigView view, KeyValueStore store, String bucket) {
    var missing = new CompletableFuture<ConfigView.State>();
    if (view.state() == ConfigView.State.LOADING) {
      var _ =
          store
              .bucketAsync(bucket)
              .whenComplete((found, error) -> {
                if (error != null && Waiting.causeOf(error) instanceof NotFoundException) {
                  missing.completeExceptionally(
                      new InvalidArgumentException(
                          "bucket '%1$s' does not exist: check the name, or create it with 'holdfast kv add %1$s --history 20'"
                              .formatted(bucket)));
                }
              });
    }
    return missing;
  }

  private static Map<String, Object> values(ConfigView view, String bucket) {
    ConfigSnapshot snapshot = view.snapshot();
    var values = new LinkedHashMap<String, String>();
    snapshot.orderedKeys().forEach(key -> values.put(key, snapshot.get(key).orElseThrow()));
    return Fields.of("name", bucket)
        .and("current", view.state() == ConfigView.State.CURRENT)
        .and("values", values);
  }
}
