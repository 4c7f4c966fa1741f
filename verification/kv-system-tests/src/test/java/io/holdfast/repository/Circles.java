package io.holdfast.repository;

import static com.tngtech.archunit.core.domain.JavaModifier.STATIC;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds circles of top-level classes that lead from an API class through an internal one. The
 * static members of an API class do not count.
 */
final class Circles {
  private final Map<JavaClass, Set<JavaClass>> uses = new HashMap<>();
  private final Predicate<JavaClass> api;

  Circles(JavaClasses classes, Predicate<JavaClass> api) {
    this.api = api;
    for (JavaClass type : classes) {
      Stream<JavaClass> used =
          api.test(type)
              ? usedByInstances(type)
              : type.getDirectDependenciesFromSelf().stream().map(Dependency::getTargetClass);
      used.map(Circles::topLevel)
          .forEach(uses.computeIfAbsent(topLevel(type), _ -> new HashSet<>())::add);
    }
  }

  private static Stream<JavaClass> usedByInstances(JavaClass type) {
    var used = new ArrayList<>(type.getRawInterfaces());
    type.getRawSuperclass().ifPresent(used::add);
    for (JavaMember member : type.getMembers()) {
      if (!member.getModifiers().contains(STATIC)) {
        used.addAll(member.getAllInvolvedRawTypes());
        if (member instanceof JavaCodeUnit code) {
          code.getAccessesFromSelf().forEach(access -> used.add(access.getTargetOwner()));
        }
      }
    }
    return used.stream();
  }

  private static JavaClass topLevel(JavaClass type) {
    JavaClass element = type.getBaseComponentType();
    return element.getEnclosingClass().map(Circles::topLevel).orElse(element);
  }

  /** Returns one circle for each offending reference, as text. */
  List<String> shortestOfEach() {
    var circles = new ArrayList<String>();
    uses.forEach((type, used) -> {
      for (JavaClass each : used) {
        if (api.test(type) && each.getName().contains(".internal.")) {
          String back = pathsFrom(each).get(type);
          if (back != null) {
            circles.add(type.getSimpleName() + " > " + back);
          }
        }
      }
    });
    return circles;
  }

  private Map<JavaClass, String> pathsFrom(JavaClass start) {
    var paths = new HashMap<>(Map.of(start, start.getSimpleName()));
    var pending = new ArrayDeque<>(List.of(start));
    while (!pending.isEmpty()) {
      JavaClass from = pending.remove();
      for (JavaClass to : uses.getOrDefault(from, Set.of())) {
        if (!paths.containsKey(to)) {
          paths.put(to, paths.get(from) + " > " + to.getSimpleName());
          pending.add(to);
        }
      }
    }
    return paths;
  }
}
