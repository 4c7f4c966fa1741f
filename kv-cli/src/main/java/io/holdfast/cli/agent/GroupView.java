package io.holdfast.cli.agent;

import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Waiting;
import io.holdfast.locks.Group;
import io.holdfast.locks.Observation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A group's members for all its watchers. Unlike a listing, an observer keeps the members that a
 * returning store has lost while they rejoin. Confined to the loop.
 */
final class GroupView implements Group.Observer {
  private final Group group;
  private final Loop loop;
  private final Observation observation;
  private final Map<String, Group.Member> observed = new HashMap<>();
  private final Set<Runnable> listeners = new HashSet<>();

  GroupView(Group group, Loop loop) {
    this.group = group;
    this.loop = loop;
    this.observation = group.observe(this);
  }

  /** Returns the members by ID. The listing adds those that the observer has yet to receive. */
  CompletableFuture<List<Group.Member>> members() {
    return group
        .membersAsync()
        .handleAsync(
            (listed, error) -> {
              var all = new TreeMap<>(observed);
              if (error == null) {
                listed.forEach(member -> all.put(member.id(), member));
              } else if (!(Waiting.causeOf(error) instanceof NotFoundException)) {
                throw new CompletionException(Waiting.causeOf(error));
              }
              return List.copyOf(all.values());
            },
            loop);
  }

  /** Adds a listener for changes, and returns the action that removes it. */
  Runnable subscribe(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  @Override
  public void onJoin(Group.Member member) {
    change(() -> observed.put(member.id(), member));
  }

  @Override
  public void onLeave(Group.Member member) {
    change(() -> observed.remove(member.id(), member));
  }

  private void change(Runnable change) {
    loop.execute(() -> {
      change.run();
      listeners.forEach(Runnable::run);
    });
  }

  void close() {
    observation.close();
  }
}
