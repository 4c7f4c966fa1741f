package io.holdfast.net.fuzz;

import io.holdfast.kv.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that every request gets one reply, which is correct or a documented error, and leaks
 * nothing.
 */
@Tag("extended")
class RequestFuzzTest {
  private static final int BATCHES = 4;
  private static final int BATCH = 25;

  /** As in {@link FuzzClient}: much longer than any answer takes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** If all requests were rejected, the suite would test only the parsers. */
  private static final int LEAST_DONE_PERCENT = 15;

  private static FuzzServer server;

  @BeforeAll
  static void start() {
    server = new FuzzServer();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void shouldLeakNoResources() throws IOException {
    server.assertNothingLeft();
  }

  @Test
  void shouldAnswerEveryApiRequest() {
    run("RequestFuzzTest#shouldAnswerEveryApiRequest", 8, ApiRequestGenerator::request);
  }

  @Test
  void shouldAnswerEveryPublish() {
    run("RequestFuzzTest#shouldAnswerEveryPublish", 4, WriteGenerator::put);
  }

  @Test
  void shouldAnswerEveryHoldfastExtensionRequest() {
    run("RequestFuzzTest#shouldAnswerEveryHoldfastExtensionRequest", 4, WriteGenerator::extension);
  }

  private static void run(
      String test, int percent, BiFunction<FuzzRandom, NamePool, Publication> chosen) {
    var done = new AtomicLong();
    var asked = new AtomicLong();
    FuzzRunner.run(
        test,
        percent,
        (dice, seed) -> {
          var world = NamePool.of(seed);
          try (FuzzClient client = server.connect().hello()) {
            client.send(
                ascii("SUB _R.* 1\r\nSUB _P 3\r\n" + (dice.oneIn(2) ? "SUB _D.> 2\r\n" : "")));
            ask(
                client,
                dice,
                world,
                world.buckets().stream()
                    .map(name -> ApiRequestGenerator.bucket(dice, name))
                    .toList());
            for (int left = BATCHES; left > 0; left--) {
              var batch = new ArrayList<Publication>();
              while (batch.size() < BATCH) {
                Publication next =
                    dice.oneIn(3) ? WriteGenerator.put(dice, world) : chosen.apply(dice, world);
                // A larger request closes the connection, which another suite tests.
                if (next.size() <= FuzzServer.MAX_PAYLOAD) {
                  batch.add(next);
                }
              }
              done.addAndGet(ask(client, dice, world, batch));
              asked.addAndGet(batch.size());
            }
            var cleaning = new ArrayList<Publication>();
            for (String bucket : world.buckets()) {
              cleaning.add(Publication.of("$JS.API.STREAM.DELETE.KV_" + bucket, Bytes.EMPTY));
            }
            ask(client, dice, world, cleaning);
          }
          server.complaints().assertNone();
          return BATCHES * BATCH;
        });
    if (asked.get() > 1000 && done.get() * 100 < asked.get() * LEAST_DONE_PERCENT) {
      throw new AssertionError("only " + done + " of " + asked + " requests were carried out");
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Sends all at once and takes the answers as they come; returns how many were no errors. */
  private static int ask(
      FuzzClient client, FuzzRandom dice, NamePool world, List<Publication> requests)
      throws IOException {
    var bytes = new ByteArrayOutputStream();
    for (int i = 0; i < requests.size(); i++) {
      if (dice.oneIn(5)) {
        Publication toConsumer = ApiRequestGenerator.toConsumer(dice, world);
        if (toConsumer.size() <= FuzzServer.MAX_PAYLOAD) {
          bytes.writeBytes(
              FrameGenerator.publish(dice, toConsumer, dice.oneIn(2) ? "_P" : null)
                  .bytes()
                  .toArray());
        }
      }
      bytes.writeBytes(FrameGenerator.publish(dice, requests.get(i), "_R." + i).bytes().toArray());
    }
    client.send(bytes.toByteArray());
    var answered = new BitSet();
    int done = 0;
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (answered.cardinality() < requests.size()) {
      FuzzClient.Received answer = next(client, requests, answered);
      if (answer.subject().startsWith("_R.")) {
        int index = Integer.parseInt(answer.subject().substring(3));
        if (index >= requests.size() || answered.get(index)) {
          throw new AssertionError("answered twice: " + answer);
        }
        if (ResponseValidator.isOneOfSeveral(requests.get(index), answer)) {
          continue;
        }
        answered.set(index);
        done += ResponseValidator.check(requests.get(index), answer) ? 1 : 0;
      } else if (System.nanoTime() - deadline > 0) {
        // Consumers keep delivering, so the client's own read timeout never fires.
        throw new AssertionError("no answer to " + requests.get(answered.nextClearBit(0)));
      }
    }
    return done;
  }

  private static FuzzClient.Received next(
      FuzzClient client, List<Publication> requests, BitSet answered) throws IOException {
    try {
      return client.message();
    } catch (IOException | AssertionError e) {
      Publication open = requests.get(answered.nextClearBit(0));
      throw new AssertionError("no answer to " + open + "\nbut " + e.getMessage(), e);
    }
  }
}
