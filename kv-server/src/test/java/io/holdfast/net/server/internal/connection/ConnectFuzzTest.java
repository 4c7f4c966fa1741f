package io.holdfast.net.server.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.net.fuzz.ByteMutator;
import io.holdfast.net.fuzz.FuzzRunner;
import io.holdfast.net.fuzz.JsonGenerator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Any {@code CONNECT} and any header block is read or refused, and never anything else. */
class ConnectFuzzTest {
  private static final Pattern BLOCK =
      Pattern.compile("NATS/1\\.0[^\\r\\n\\x00]*\\r\\n(?:[^\\r\\n\\x00]*\\r\\n)*\\r\\n");

  @Test
  void shouldParseOrCleanlyRejectRandomConnectOptions() {
    var accepted = new AtomicInteger();
    var rejected = new AtomicInteger();
    FuzzRunner.run(
        "ConnectFuzzTest#shouldParseOrCleanlyRejectRandomConnectOptions",
        7,
        (dice, seed) -> {
          Map<String, Object> fields = new LinkedHashMap<>();
          fields.put("verbose", false);
          fields.put("pedantic", false);
          fields.put("headers", true);
          fields.put("no_responders", true);
          fields.put("protocol", 1);
          fields.put("name", "someone");
          byte[] json = JsonGenerator.write(dice, fields);
          try {
            assertNotNull(ConnectOptions.parse(Bytes.wrap(json)));
            accepted.incrementAndGet();
          } catch (IOException refused) {
            assertNotNull(refused.getMessage());
            rejected.incrementAndGet();
          }
          return 1;
        });

    // About 44% of the inputs are unchanged. A replay has one input, which may be of either kind.
    if (accepted.get() + rejected.get() >= 100) {
      String counts = accepted + " accepted, " + rejected + " rejected";
      assertTrue(rejected.get() > 0 && 2 * accepted.get() > rejected.get(), counts);
    }
  }

  @Test
  void shouldAcceptOnlyWellFormedHeaderBlocks() {
    FuzzRunner.run(
        "ConnectFuzzTest#shouldAcceptOnlyWellFormedHeaderBlocks",
        10,
        (dice, seed) -> {
          var text = new StringBuilder("NATS/1.0").append(dice.of("", " 503", " 100 Idle"));
          for (int left = dice.below(4); left > 0; left--) {
            text.append("\r\n")
                .append(dice.text(12, "Nats-TLkv"))
                .append(dice.of(":", ": ", ""))
                .append(dice.text(12, "0129 sä:\t"));
          }
          byte[] right = text.append("\r\n\r\n").toString().getBytes(StandardCharsets.UTF_8);
          byte[] bytes = dice.oneIn(3) ? right : ByteMutator.mangle(dice, right);
          Bytes block = Bytes.wrap(bytes);
          boolean shaped =
              bytes.length == 0
                  || BLOCK.matcher(new String(bytes, StandardCharsets.ISO_8859_1)).matches();

          assertEquals(shaped, HeaderBlock.isWellFormed(block), block.utf8());
          if (shaped) {
            var headers = Headers.ofBlock(block);
            assertTrue(
                headers.names().stream().allMatch(name -> headers.first(name).isPresent()),
                block.utf8());
          }
          return 1;
        });
  }
}
