package io.holdfast.cli.settings.format;

import io.holdfast.config.internal.naming.SettingNames;
import io.holdfast.kv.InvalidArgumentException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Selects the documents that Spring Boot activates for some profiles. Not thread-safe. */
final class Profiles {
  private static final String ACTIVATE = "spring.config.activate.";
  private static final String ON_PROFILE = ACTIVATE + "onprofile";

  /** The spelling of the condition before Spring Boot 2.4. */
  private static final String LEGACY = "spring.profiles";

  private static final int MAX_PROFILES = 100;
  private static final Pattern COMMA = Pattern.compile(",");

  private final boolean chosen;
  private final Set<String> active = new LinkedHashSet<>();
  private final Set<String> mentioned = new LinkedHashSet<>(Set.of("default"));

  /**
   * Adds the profiles that the main file includes or groups to the {@code requested} ones. Without
   * a request, {@link #select} refuses conditional documents.
   */
  Profiles(List<String> requested, List<List<Assignment>> documents) {
    chosen = !requested.isEmpty();
    if (!chosen) {
      return;
    }
    var common = documents.stream().filter(each -> conditions(each).isEmpty()).toList();
    var pending = new ArrayDeque<String>();
    common.forEach(each -> pending.addAll(words(named(each, "spring.profiles.include"))));
    pending.addAll(requested);
    while (!pending.isEmpty()) {
      String profile = pending.pop();
      if (active.add(profile)) {
        if (active.size() > MAX_PROFILES) {
          throw new InvalidArgumentException(
              "an import can activate at most " + MAX_PROFILES + " profiles: include fewer");
        }
        String group = SettingNames.relaxed("spring.profiles.group." + profile);
        List<String> members = List.of();
        for (List<Assignment> document : common) {
          List<Assignment> found = named(document, group);
          if (!found.isEmpty()) {
            members = words(found);
            mentioned.add(profile);
          }
        }
        new ArrayDeque<>(members).descendingIterator().forEachRemaining(pending::push);
      }
    }
  }

  /** Returns the active profiles, lowest precedence first. */
  Set<String> active() {
    return active;
  }

  /** Returns whether a group or a condition seen so far names the profile. */
  boolean isMentioned(String profile) {
    return mentioned.contains(profile);
  }

  /** Returns the active documents, without their conditions. */
  List<List<Assignment>> select(List<List<Assignment>> documents) {
    var selected = new ArrayList<List<Assignment>>();
    for (List<Assignment> document : documents) {
      List<Assignment> conditions = conditions(document);
      if (conditions.isEmpty() || matches(conditions)) {
        var settings = new ArrayList<>(document);
        settings.removeAll(Set.copyOf(conditions));
        for (Assignment each : settings) {
          if (SettingNames.relaxed(each.name()).startsWith(ACTIVATE)) {
            throw each.error(
                "'" + each.name() + "' depends on where the service runs: use a profile instead");
          }
        }
        selected.add(settings);
      }
    }
    return selected;
  }

  private boolean matches(List<Assignment> conditions) {
    Assignment first = conditions.get(0);
    if (!chosen) {
      throw first.error(
          "this document applies only to the profile '%s': choose with --profile NAME, or pass --profile default"
              .formatted(first.value()));
    }
    boolean any = false;
    for (String text : words(conditions)) {
      var expression = new ProfileExpression(text, first, active);
      any |= expression.matches();
      mentioned.addAll(expression.names());
    }
    return any || words(conditions).isEmpty();
  }

  private static List<Assignment> conditions(List<Assignment> document) {
    List<Assignment> current = named(document, ON_PROFILE);
    return current.isEmpty() ? named(document, LEGACY) : current;
  }

  /** Returns the assignments to a relaxed name or to its elements. */
  private static List<Assignment> named(List<Assignment> document, String name) {
    return document.stream()
        .filter(each -> {
          String found = SettingNames.relaxed(each.name());
          return found.equals(name) || found.startsWith(name + "[");
        })
        .toList();
  }

  private static List<String> words(List<Assignment> list) {
    List<String> words =
        list.stream()
            .flatMap(each -> COMMA.splitAsStream(each.value()))
            .map(String::strip)
            .filter(word -> !word.isEmpty())
            .limit(MAX_PROFILES + 1)
            .toList();
    if (words.size() > MAX_PROFILES) {
      throw list.get(0).error("a list can have at most " + MAX_PROFILES + " profiles: shorten it");
    }
    return words;
  }
}
