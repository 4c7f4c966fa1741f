package io.holdfast.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Finds the source breaks that japicmp accepts. A record pattern names every component, and an
 * exhaustive switch names every constant or permitted subclass, so an addition breaks them too.
 */
@Tag("compatibility")
class TypeShapesIT {
  @Test
  void shouldKeepRecordComponentsPermittedSubclassesAndEnumConstants() throws Exception {
    var changes = new ArrayList<String>();
    int compared = 0;
    try (URLClassLoader released = Build.LATEST.loaderWithOptionalLibraries();
        URLClassLoader current = Build.CURRENT.loaderWithOptionalLibraries()) {
      for (String name : classNames(Build.LATEST)) {
        Class<?> type = Class.forName(name, false, released);
        if (isApi(type) && (type.isRecord() || type.isEnum() || type.isSealed())) {
          List<String> before = shape(type);
          List<String> after = shape(Class.forName(name, false, current));
          if (!after.equals(before) && !(mayGrow(type) && after.containsAll(before))) {
            changes.add(name + " had " + before + " and now has " + after);
          }
          compared++;
        }
      }
    }

    assertFalse(compared == 0, "the release's jars have no types to compare");
    assertEquals(
        "",
        String.join("\n", changes),
        "programs written for " + Build.LATEST + " no longer compile; restore these types");
  }

  @Test
  void shouldAddNoPublicTypeToAPackageThatIsOnlyMarkedInternal() throws Exception {
    var added = typesOfMarkedPackages(Build.CURRENT);
    assertFalse(added.isEmpty(), "no package is marked @Internal");
    added.removeAll(typesOfMarkedPackages(Build.LATEST));

    assertEquals(
        List.of(),
        added,
        "a release would freeze these types; move them to a package named 'internal'");
  }

  private static List<String> typesOfMarkedPackages(Build build) throws Exception {
    var names = new ArrayList<String>();
    try (URLClassLoader loader = build.loaderWithOptionalLibraries()) {
      for (String name : classNames(build)) {
        Class<?> type = Class.forName(name, false, loader);
        if (isApi(type) && isInMarkedPackage(type)) {
          names.add(name);
        }
      }
    }
    return names;
  }

  private static List<String> classNames(Build build) throws IOException {
    var names = new ArrayList<String>();
    for (Path library : build.libraries()) {
      try (var jar = new ZipFile(library.toFile())) {
        jar.stream()
            .map(ZipEntry::getName)
            .filter(name -> name.matches("io/holdfast/[^-]*\\.class"))
            .filter(name -> !name.contains("/internal/"))
            .forEach(name -> names.add(name.replace(".class", "").replace('/', '.')));
      }
    }
    return names;
  }

  private static boolean isApi(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return (type.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
        && (outer == null || isApi(outer));
  }

  private static List<String> shape(Class<?> type) {
    if (type.isRecord()) {
      return Arrays.stream(type.getRecordComponents())
          .map(component -> component.getGenericType().getTypeName() + " " + component.getName())
          .toList();
    }
    if (type.isEnum()) {
      return Arrays.stream(type.getFields())
          .filter(Field::isEnumConstant)
          .map(Field::getName)
          .toList();
    }
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).map(Class::getName).sorted().toList()
        : List.of();
  }

  /** The commands and requests of the protocols are enums and sealed types in such packages. */
  private static boolean mayGrow(Class<?> type) throws IOException {
    return !type.isRecord() && isInMarkedPackage(type);
  }

  private static boolean isInMarkedPackage(Class<?> type) throws IOException {
    // Reflection cannot see @Internal, which is not retained at run time.
    try (InputStream info = type.getResourceAsStream("package-info.class")) {
      return info != null
          && new String(info.readAllBytes(), StandardCharsets.ISO_8859_1)
              .contains("Lio/holdfast/kv/Internal;");
    }
  }
}
