package io.holdfast.cli.settings.format;

import static io.holdfast.config.internal.naming.SettingNames.dotted;
import static io.holdfast.config.internal.naming.SettingNames.relaxed;

import io.holdfast.config.internal.naming.SettingNames;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Turns assignments into keys that Spring binds to the same values. {@code routes[0].id} becomes
 * {@code routes.0.id}, and {@code limits[eu.west]} becomes {@code limits.eu.west}. A list becomes
 * one comma-separated value if that is unambiguous, and otherwise one key per element.
 */
public final class SettingKeys {
  private static final Pattern ELEMENT = Pattern.compile("(.*[^.])\\[(\\d{1,9})]");

  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}\\p{Z}&&[^ ]]");

  private SettingKeys() {}

  /**
   * Overlays documents in order. As in Spring Boot, a list replaces the whole earlier list, and the
   * keys of a later document come first.
   */
  static Map<String, String> merge(List<List<Assignment>> documents) {
    var merged = new TreeMap<String, List<Assignment>>();
    for (List<Assignment> document : documents) {
      for (Assignment each : document) {
        String name = relaxed(key(each));
        if (merged.containsKey(name + ".0") || hasSection(merged, name + ".0")) {
          merged.subMap(name + ".0", name + ".:").clear();
        }
        merged.remove(name);
        int list = each.name().indexOf("[0]");
        if (list > 0) {
          String root = relaxed(dotted(each.name().substring(0, list)));
          merged.remove(root);
          merged.subMap(root + ".0", root + ".:").clear();
        }
      }
      for (Assignment each : document) {
        merged.computeIfAbsent(relaxed(key(each)), name -> new ArrayList<>()).add(each);
      }
    }
    return inOrder(flatten(merged.values().stream().flatMap(List::stream).toList()), documents);
  }

  private static Map<String, String> inOrder(
      Map<String, String> values, List<List<Assignment>> documents) {
    var ordered = new LinkedHashMap<String, String>();
    for (int i = documents.size() - 1; i >= 0; i--) {
      for (Assignment each : documents.get(i)) {
        String own = dotted(each.name());
        String key =
            values.containsKey(own) ? own : SettingNames.listOfElement(each.name()).orElse(own);
        if (values.containsKey(key)) {
          ordered.putIfAbsent(key, values.get(key));
        }
      }
    }
    ordered.putAll(values);
    return ordered;
  }

  private static SortedMap<String, String> flatten(List<Assignment> assignments) {
    var settings = new TreeMap<String, Assignment>();
    var lists = new TreeMap<String, SortedMap<Integer, Assignment>>();
    for (Assignment each : assignments) {
      put(settings, key(each), each);
      Matcher element = ELEMENT.matcher(each.name());
      if (element.matches()) {
        lists
            .computeIfAbsent(dotted(element.group(1)), name -> new TreeMap<>())
            .put(Integer.valueOf(element.group(2)), each);
      }
    }
    // Outer lists come first, while the elements of their inner lists still have their own keys.
    lists.forEach((key, elements) -> {
      if (canJoin(elements, settings.subMap(key + ".", key + "/").size())) {
        Assignment last = Objects.requireNonNull(elements.get(elements.size() - 1));
        String joined =
            elements.values().stream().map(Assignment::value).collect(Collectors.joining(", "));
        settings.subMap(key + ".", key + "/").clear();
        put(settings, key, new Assignment(key, joined, last.source(), last.line()));
      }
    });
    var values = new TreeMap<String, String>();
    settings.forEach((key, assignment) -> values.put(key, assignment.value()));
    return values;
  }

  private static boolean canJoin(SortedMap<Integer, Assignment> elements, int keysBelow) {
    return keysBelow == elements.size()
        && elements.lastKey() == elements.size() - 1
        && canJoin(elements.values().stream().map(Assignment::value).toList());
  }

  /** Returns whether a list reads back unchanged from one comma-separated value. */
  public static boolean canJoin(List<String> elements) {
    return elements.stream()
        .allMatch(value ->
            (!value.isEmpty() || elements.size() > 1)
                && !value.contains(",")
                && value.equals(value.strip().trim()));
  }

  private static boolean hasSection(SortedMap<String, ?> settings, String key) {
    return !settings.subMap(key + ".", key + "/").isEmpty();
  }

  private static void put(SortedMap<String, Assignment> settings, String key, Assignment next) {
    Assignment earlier = settings.put(key, next);
    if (earlier != null && !earlier.value().equals(next.value())) {
      throw (earlier.line() > next.line() ? earlier : next)
          .error("'" + key + "' is defined twice: remove one of them");
    }
  }

  private static String key(Assignment assignment) {
    String name = assignment.name();
    Matcher invisible = INVISIBLE.matcher(name);
    if (invisible.find()) {
      throw assignment.error(
          "key '%s' contains the invisible character U+%04X: remove it"
              .formatted(name, invisible.group().codePointAt(0)));
    }
    try {
      return Names.checkKey(dotted(name));
    } catch (InvalidArgumentException e) {
      throw assignment.error(String.valueOf(e.getMessage()));
    }
  }
}
