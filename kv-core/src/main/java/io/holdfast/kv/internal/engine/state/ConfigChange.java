package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.internal.BucketMode;
import io.holdfast.kv.internal.engine.command.Refusal;
import org.jspecify.annotations.Nullable;

/** Validates bucket configuration changes using the rules for NATS stream updates. */
final class ConfigChange {
  private ConfigChange() {}

  /** Returns the reason the change is forbidden, or null if it is allowed. */
  static @Nullable Refusal refusal(BucketConfig before, BucketConfig after) {
    String field = null;
    BucketMode from = BucketMode.of(before);
    BucketMode to = BucketMode.of(after);
    if (from == BucketMode.SEALED
        && (to != from
            || after.history() < before.history()
            || !after.ttl().isZero()
            || !after.flags().discardNew())) {
      field = "seal";
    } else if (to == BucketMode.MIRROR
        && (to != from || !before.sources().equals(after.sources()))) {
      field = "mirror";
    } else if (before.storage() != after.storage()) {
      field = "storage";
    } else if (before.flags().perKeyTtl() && !after.flags().perKeyTtl()) {
      field = "perKeyTtl";
    } else if (before.flags().denyDelete() && !after.flags().denyDelete()) {
      field = "denyDelete";
    } else if (before.flags().denyPurge() && !after.flags().denyPurge()) {
      field = "denyPurge";
    }
    return field == null ? null : Refusal.of(Refusal.Code.BUCKET_UPDATE_FORBIDDEN, field);
  }
}
