package io.holdfast.recipes;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** What one {@link Recipe} runs on. Closing it closes whatever the recipe has opened. */
final class RecipeClient implements AutoCloseable {
  final KeyValueStore store;
  final LocksOptions options;

  /** The name of the recipe's lock, job or key. */
  final String name;

  /** The bucket for recipes of configuration, which have no default. */
  final String settings;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  /** Creates a client that uses {@code bucket}, or else the recipe's default. */
  RecipeClient(Recipe recipe, KeyValueStore store, LocksOptions options, @Nullable String bucket) {
    this.store = store;
    this.name = recipe.id();
    this.options = (bucket == null ? options : options.bucket(bucket)).owner(name);
    this.settings = bucket == null ? "settings" : bucket;
  }

  <T extends AutoCloseable> T open(T resource) {
    opened.push(resource);
    return resource;
  }

  Locks locks() {
    return open(Locks.on(store, options));
  }

  Bucket settings() throws InterruptedException {
    return store.bucket(settings);
  }

  @Override
  public void close() {
    for (AutoCloseable resource : opened) {
      try {
        resource.close();
      } catch (Exception e) {
        throw new AssertionError("cannot close the client of " + name, e);
      }
    }
  }
}
