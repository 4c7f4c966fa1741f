package io.holdfast.cli.settings;

import io.holdfast.cli.settings.format.SettingKeys;
import io.holdfast.cli.support.TerminalText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the stored keys that hide a written setting or mix with it: another spelling, the other
 * form of a list, and old parts of an imported list. It does not advise deleting them, because a
 * map with numeric keys is stored like a list.
 */
final class OverlapNote {
  private static final int MAX_KEYS = 20;
  private static final Pattern INDEX = Pattern.compile("\\.\\d+(?=[.\\[]|$)");
  private static final Pattern FIRST_INDEX = Pattern.compile("\\.0(?=[.\\[]|$)");
  private static final Pattern SEPARATOR = Pattern.compile("[.\\[]");

  private final Set<String> written;

  /** The lists of which any numbered key is written. */
  private final Set<String> lists;

  /** The lists that should consist only of the written keys. */
  private final Set<String> wholeLists;

  private OverlapNote(Collection<String> keys, boolean fromFile) {
    written = keys.stream().map(SettingKeys::canonical).collect(Collectors.toSet());
    lists = writtenPrefixes(INDEX);
    wholeLists = fromFile ? writtenPrefixes(FIRST_INDEX) : Set.of();
  }

  /** For single settings, which may change a part of a list. */
  static OverlapNote ofArguments(Collection<String> keys) {
    return new OverlapNote(keys, false);
  }

  /** For a file, which has all elements of its lists. */
  static OverlapNote ofFile(Collection<String> keys) {
    return new OverlapNote(keys, true);
  }

  /** Prints the note, if it applies to any of the keys that are neither written nor deleted. */
  void print(PrintWriter err, Stream<String> kept) {
    // One key of each setting comes first, so that a long list does not displace the others.
    var settings = new HashSet<String>();
    List<String> found = new ArrayList<>();
    List<String> further = new ArrayList<>();
    for (String key : kept.sorted().toList()) {
      overlappedBy(key).ifPresent(setting -> (settings.add(setting) ? found : further).add(key));
    }
    found.addAll(further);
    if (!found.isEmpty()) {
      err.println(
          TerminalText.line(
              "note: these stored keys remain, and may hide the new settings or mix with them: "
                  + found.stream().limit(MAX_KEYS).sorted().collect(Collectors.joining(", "))
                  + (found.size() > MAX_KEYS
                      ? " and " + (found.size() - MAX_KEYS) + " more"
                      : "")));
      err.flush();
    }
  }

  /** Returns the written setting or list that a stored key belongs to. */
  private Optional<String> overlappedBy(String key) {
    String name = SettingKeys.canonical(key);
    return prefixes(name, SEPARATOR)
        .filter(wholeLists::contains)
        .findFirst()
        .or(() -> prefixes(name, INDEX).filter(written::contains).findFirst())
        .or(() -> Optional.of(name).filter(same -> written.contains(same) || lists.contains(same)));
  }

  private Set<String> writtenPrefixes(Pattern before) {
    return written.stream().flatMap(name -> prefixes(name, before)).collect(Collectors.toSet());
  }

  private static Stream<String> prefixes(String name, Pattern before) {
    return before.matcher(name).results().map(match -> name.substring(0, match.start()));
  }
}
