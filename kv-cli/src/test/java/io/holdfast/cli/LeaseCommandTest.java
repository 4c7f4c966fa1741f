package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.Leases;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class LeaseCommandTest {
  @Test
  void shouldListLeasesWithTheirOwnerRemainingTimeAndKeys() throws Exception {
    try (var commands = new CommandsOnAServer("lease");
        var leases = Leases.on(commands.store(), options -> options.owner("billing 1"))) {
      assertEquals("", commands.done("ls"));
      commands.refused(ExitCode.REFUSED, "'typo' does not exist", "ls", "--bucket", "typo");

      var lease = leases.grant(Duration.ofHours(1));
      lease.put("b", Bytes.EMPTY);
      lease.put("a", Bytes.EMPTY);

      assertLinesMatch(
          List.of(lease.ref().key() + " owned by billing 1, .+ of 1h left", "  a", "  b"),
          commands.done("ls").lines().toList());
      assertEquals(
          """
          {"lease":"%s","owner":"billing 1","ttl_ms":3600000,"remaining_ms":N,"keys":["a","b"]}
          """
              .formatted(lease.ref().key()),
          commands.done("ls", "--json").replaceFirst("ing_ms\":3[56]\\d{5}", "ing_ms\":N"));
    }
  }
}
