package io.holdfast.locks.simulation;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.WriteOptions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * A store that commits other transactions than those it is given, to plant a defect in a recipe.
 */
final class AlteredStore {
  private AlteredStore() {}

  static KeyValueStore of(KeyValueStore real, UnaryOperator<Transaction> alteration) {
    return withBuckets(real, bucket -> altered(bucket, alteration));
  }

  /** Returns a store in which a create overwrites an existing key. */
  static KeyValueStore overwriting(KeyValueStore real) {
    return withBuckets(real, AlteredStore::overwriting);
  }

  private static KeyValueStore withBuckets(KeyValueStore real, UnaryOperator<Bucket> alteration) {
    return proxy(
        KeyValueStore.class,
        real,
        arguments -> {},
        result ->
            result instanceof CompletionStage<?> stage
                ? stage.thenApply(
                    value -> value instanceof Bucket bucket ? alteration.apply(bucket) : value)
                : result);
  }

  private static Bucket overwriting(Bucket real) {
    return (Bucket)
        Proxy.newProxyInstance(
            Bucket.class.getClassLoader(),
            new Class<?>[] {Bucket.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "createAsync" ->
                      real.putAsync(
                          (String) arguments[0], (Bytes) arguments[1], (WriteOptions) arguments[2]);
                  case "direct" -> proxy;
                  default -> method.invoke(real, arguments);
                });
  }

  private static Bucket altered(Bucket real, UnaryOperator<Transaction> alteration) {
    return proxy(
        Bucket.class,
        real,
        arguments -> {
          for (int i = 0; i < arguments.length; i++) {
            if (arguments[i] instanceof Transaction transaction) {
              arguments[i] = alteration.apply(transaction);
            }
          }
        },
        // The same bucket by another name, see Bucket.direct.
        result -> result instanceof Bucket same ? altered(same, alteration) : result);
  }

  private interface Arguments {
    void alter(Object[] arguments);
  }

  private static <T> T proxy(Class<T> type, T real, Arguments before, UnaryOperator<Object> after) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (arguments != null) {
                before.alter(arguments);
              }
              try {
                var result = method.invoke(real, arguments);
                return result == null ? null : after.apply(result);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
