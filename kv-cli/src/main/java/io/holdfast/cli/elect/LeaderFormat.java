package io.holdfast.cli.elect;

import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.internal.protocol.ScheduleLabel;
import java.util.Map;

/** Formats election leaders as text or JSON. */
final class LeaderFormat {
  private LeaderFormat() {}

  static String text(LockStatus.Holder leader) {
    if (leader.grip() == LockStatus.Grip.FOREIGN) {
      return "no leader: the key was written outside the election; remove it with 'holdfast elect resign'";
    }
    String value = ScheduleLabel.hide(leader.value()).utf8();
    return TerminalText.shown(
        leader.owner()
            + " on "
            + leader.host()
            + " leads in epoch "
            + leader.token()
            + " since "
            + leader.since()
            + (value.isEmpty() ? "" : " as " + value));
  }

  static void put(Map<String, Object> fields, LockStatus.Holder leader) {
    fields.put("leader", leader.owner());
    fields.put("host", leader.host());
    fields.put("epoch", leader.token().toString());
    fields.put("since", leader.since().toString());
    Json.putValue(fields, ScheduleLabel.hide(leader.value()));
  }
}
