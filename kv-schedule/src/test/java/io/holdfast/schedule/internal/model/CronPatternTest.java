package io.holdfast.schedule.internal.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.scheduling.support.CronExpression;

class CronPatternTest {
  /** A Friday. */
  private static final LocalDateTime START = LocalDateTime.of(2027, 1, 1, 0, 0);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 0 0 15,L * ?    | 01-15 01-31 02-15 02-28
          0 0 3 1,L * *     | 01-01 01-31 02-01
          0 0 0 1W,15W 5 ?  | 05-03 05-14
          0 0 0 1 NOV-FEB ? | 02-01 11-01 12-01 01-01
          0 0 9 * * */2     | 01-01 01-03 01-04 01-06 01-08
          0 9 * * */2       | 01-02 01-03 01-05 01-07 01-09
          0 0 0 30W * ?     | 01-29 03-30
          0 9 * * SUN-THU   | 01-03 01-04 01-05 01-06 01-07 01-10
          0 9 * * fri-sun   | 01-01 01-02 01-03 01-08
          0 3 */2 * MON     | 01-11 01-25 02-01
          0 3 13 * FRI      | 01-01 01-08 01-13 01-15
          0 0 3 13 * FRI    | 08-13
          0 */24 * * *      | 01-02 01-03
          0 0 */24 * * *    | 01-02 01-03
          0 */60 5 * * *    | 01-01 01-02
          0 0 12 ? * ?      | 01-01 01-02
          0 0 0 ? * FRI#5   | 01-29 04-30
          0 9 /10 * *       | 01-01 01-11 01-21
          /60 0 9 +5 * ?    | 01-05 02-05
          0 0 9 ? * L       | 01-03 01-10
          0 9 * * SUN/2     | 01-02 01-03 01-05 01-07
          @DAILY            | 01-02 01-03
          """)
  void firesOnTheRightDays(String expression, String days) {
    var pattern = new CronPattern(expression);
    LocalDateTime time = START;
    for (String day : days.split(" ", -1)) {
      time = pattern.after(time).orElseThrow();
      assertEquals(day, time.toString().substring(5, 10));
    }
  }

  @Test
  void shouldInterpretSixFieldsAsSpringDoes() {
    var differences = new ArrayList<String>();
    for (int seed = 0; seed < 3000; seed++) {
      var random = new SplittableRandom(seed);
      String expression =
          String.join(
              " ",
              list(random, 0, 59),
              list(random, 0, 59),
              list(random, 0, 23),
              daysOfMonth(random),
              random.nextInt(9) == 0 ? "feb-OCT" : list(random, 1, 12),
              daysOfWeek(random));
      var ours = new CronPattern(expression);
      var spring = CronExpression.parse(expression);
      for (int i = 0; i < 5; i++) {
        LocalDateTime from = START.plusSeconds(random.nextInt(200_000_000));
        LocalDateTime tick = ours.after(from).orElse(null);
        LocalDateTime expected = spring.next(from);
        if (!Objects.equals(expected, tick)) {
          differences.add(
              "'%s' after %s: %s, Spring %s%n".formatted(expression, from, tick, expected));
        }
      }
    }
    assertEquals(List.of(), differences);
  }

  private static String daysOfMonth(SplittableRandom random) {
    return switch (random.nextInt(12)) {
      case 0 -> "L";
      case 1 -> "LW";
      case 2 -> "L-" + random.nextInt(1, 20);
      case 3 -> random.nextInt(1, 32) + "W";
      case 4 -> term(random, 1, 31) + ",L";
      case 5, 6 -> "?";
      default -> list(random, 1, 31);
    };
  }

  private static String daysOfWeek(SplittableRandom random) {
    return switch (random.nextInt(12)) {
      case 0 -> random.nextInt(8) + "L";
      case 1 -> random.nextInt(8) + "#" + random.nextInt(1, 6);
      case 2 -> "SUN-thu";
      case 3, 4, 5, 6 -> "?";
      default -> list(random, 0, 7);
    };
  }

  private static String list(SplittableRandom random, int min, int max) {
    return term(random, min, max) + (random.nextInt(4) == 0 ? "," + term(random, min, max) : "");
  }

  private static String term(SplittableRandom random, int min, int max) {
    int first = random.nextInt(min, max + 1);
    String range =
        switch (random.nextInt(3)) {
          case 0 -> "*";
          case 1 -> Integer.toString(first);
          default -> first + "-" + random.nextInt(first, max + 1);
        };
    return random.nextInt(3) == 0 ? range + "/" + random.nextInt(1, max + 2) : range;
  }
}
