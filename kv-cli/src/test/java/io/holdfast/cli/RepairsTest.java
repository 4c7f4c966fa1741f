package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.console.internal.inspect.Problem.Kind;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Every kind of problem has a test of its printed command, and a row in the manual. */
class RepairsTest {
  private static final Path SOURCES = Path.of("src/test/java");

  @Test
  void shouldHaveARepairTestForEveryProblemKind() throws Exception {
    var untested = EnumSet.allOf(Kind.class);
    try (var files = Files.walk(SOURCES)) {
      for (Path file : files.filter(each -> each.toString().endsWith("Test.java")).toList()) {
        String name = SOURCES.relativize(file).toString().replace(".java", "").replace('/', '.');
        for (Method test :
            Class.forName(name, false, getClass().getClassLoader()).getDeclaredMethods()) {
          for (Repairs repairs : test.getAnnotationsByType(Repairs.class)) {
            List.of(repairs.value()).forEach(untested::remove);
          }
        }
      }
    }
    assertEquals(Set.of(), untested, "kinds without a test that is marked @Repairs");
  }

  @Test
  void shouldDocumentEveryProblemKindInTheManual() throws Exception {
    String page = Files.readString(Path.of("../docs/reference/problems.md"));
    var undocumented = EnumSet.allOf(Kind.class);
    undocumented.removeIf(kind -> page.contains("\n| `" + kind.id() + "` | "));
    assertEquals(Set.of(), undocumented);
  }
}
