package io.holdfast.kv.internal.engine.state;

import static io.holdfast.kv.internal.engine.state.StateFixture.BUCKET;
import static io.holdfast.kv.internal.engine.state.StateFixture.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.AuthorHeader;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal.Code;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an author is stored, and changes the outcome of no write. */
class AuthorTest {
  private StateFixture bench = StateFixture.plain();

  @ParameterizedTest
  @ValueSource(strings = {"ann", " CN=Zoë 李, O=100%25 ", "a\r\nKV-Operation: DEL"})
  void shouldStoreAnyNameWithValuesAndMarkers(String name) {
    write(name, put("a", "1"));
    write(name, Operation.Delete.of("b"));
    write(name, new Operation.Purge("c", Headers.of("Mine", "1"), Ttl.NONE));

    for (String key : List.of("a", "b", "c")) {
      assertEquals(Optional.of(name), bench.latest(key).author());
    }
    assertEquals(List.of(AuthorHeader.NAME), bench.latest("a").headers().names());
    assertEquals(Headers.NONE, AuthorHeader.remove(bench.latest("a").headers()));
    assertEquals(Headers.of("Mine", "1"), AuthorHeader.remove(bench.latest("c").headers()));
  }

  @Test
  void shouldRecognizeARetryThatGainsOrLosesItsAuthor() {
    Command.Write first = numbered(1, put("a", "1"));
    Command.Write second = numbered(2, put("b", "1"));
    bench.apply(first);
    bench.apply(second.by("ann"));

    assertTrue(assertInstanceOf(Outcome.Written.class, bench.apply(first.by("ann"))).duplicate());
    assertTrue(assertInstanceOf(Outcome.Written.class, bench.apply(second)).duplicate());
    assertEquals(Optional.empty(), bench.latest("a").author());
    assertEquals(Optional.of("ann"), bench.latest("b").author());
  }

  @Test
  void shouldNotCountTheAuthorTowardsTheValueLimit() {
    bench = StateFixture.with(BucketConfig.builder(BUCKET).maxValueBytes(4));

    assertInstanceOf(Outcome.Written.class, write("ann", put("a", "1234")));
    assertRefused(Code.VALUE_TOO_LARGE, write("ann", put("a", "12345")));
  }

  @Test
  void shouldReplaceAValueAtTheQuotaButNotLetItGrowIntoItsAuthorsSpace() {
    bench.put("a", "1");
    bench.apply(new Command.SetQuota(bench.machine.usedBytes()));

    assertInstanceOf(Outcome.Written.class, write("ann", put("a", "2")));
    assertInstanceOf(Outcome.Written.class, write("a-longer-name", put("a", "3")));
    assertRefused(Code.QUOTA_EXCEEDED, write("ann", put("a", "33")));
    assertRefused(Code.QUOTA_EXCEEDED, write("", put("a", "33")));
    assertInstanceOf(Outcome.Written.class, write("ann", Operation.Delete.of("a")));
  }

  @Test
  void shouldRenewAKeyWhoseCounterGrowsAtTheQuota() {
    Ttl ttl = Ttl.of(Duration.ofMinutes(5));
    write("ann", put("a", "9").withTtl(ttl));
    bench.apply(new Command.SetQuota(0));

    assertInstanceOf(Outcome.Written.class, write("ann", put("a", "10").withTtl(ttl)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\nHoldfast-Author: bob",
        "\r\nMine: 1\nHoldfast-Author: bob",
        "\r\nMine: 1\rholdfast-author : bob"
      })
  void shouldReplaceAnAuthorThatFollowsHalfALineEnd(String lines) {
    write("ann", putWithLines("1", lines));

    assertEquals(Headers.of(AuthorHeader.NAME, "ann"), bench.latest("a").headers());
  }

  @Test
  void shouldCountAHeaderThatOnlyEndsLikeAnAuthor() {
    bench = StateFixture.with(BucketConfig.builder(BUCKET).maxValueBytes(50));
    String lines = "\r\nMine: 1\nHoldfast-Author: " + "x".repeat(100);

    assertRefused(Code.VALUE_TOO_LARGE, write("", putWithLines("1", lines)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ann"})
  void shouldCompareARenewalWithAllHeadersThatAClientHasStored(String author) {
    String lines = author.isEmpty() ? "\r\nholdfast-author: bob" : "\r\nMine: 1";
    write(author, putWithLines("9", lines).withTtl(Ttl.of(Duration.ofMinutes(5))));
    bench.apply(new Command.SetQuota(0));

    assertInstanceOf(
        Outcome.Written.class,
        write(author, putWithLines("10", lines).withTtl(Ttl.of(Duration.ofMinutes(5)))));
  }

  @Test
  void shouldKeepAuthorsInASnapshot() throws IOException {
    write("ann", put("a", "1"));
    var snapshot = new ByteArrayOutputStream();
    bench.machine.capture().writeTo(snapshot);

    bench = StateFixture.plain();
    bench.machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));

    assertEquals(Optional.of("ann"), bench.latest("a").author());
  }

  private Outcome write(String author, Operation operation) {
    return bench.apply(Command.Write.of(BUCKET, operation).by(author));
  }

  private static Command.Write numbered(long number, Operation operation) {
    var id = new MessageId.Request("client", number, 1);
    return new Command.Write(BUCKET, List.of(), List.of(operation), id, LeaseTime.NEVER);
  }

  private static Operation.Put putWithLines(String value, String lines) {
    Headers headers = Headers.ofBlock(Bytes.utf8("NATS/1.0" + lines + "\r\n\r\n"));
    return new Operation.Put(
        "a", Bytes.utf8(value), headers, Ttl.NONE, null, Operation.Rollup.NONE);
  }

  private static Operation.Put put(String key, String value) {
    return Operation.Put.of(key, Bytes.utf8(value));
  }
}
