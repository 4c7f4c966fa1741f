package io.holdfast.spring;

import io.holdfast.config.internal.rollout.InstanceReports;
import io.holdfast.config.internal.rollout.InstanceStatus;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What the instances of a bucket report, by name and without the empty lists. */
final class Reported {
  private Reported() {}

  static Map<String, List<String>> needingRestart(KeyValueStore store, String bucket)
      throws InterruptedException {
    return lists(store, bucket, InstanceStatus::needRestart);
  }

  static Map<String, List<String>> failedBeans(KeyValueStore store, String bucket)
      throws InterruptedException {
    return lists(store, bucket, InstanceStatus::failedBeans);
  }

  private static Map<String, List<String>> lists(
      KeyValueStore store, String bucket, Function<InstanceStatus, List<String>> field)
      throws InterruptedException {
    return Waiting.on(InstanceReports.openBucket(store, bucket)).entries().items().stream()
        .map(InstanceReports::status)
        .filter(each -> !field.apply(each).isEmpty())
        .collect(Collectors.toMap(InstanceStatus::name, field));
  }
}
