package io.holdfast.cli.settings.format;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.TextDecoder;
import io.holdfast.raft.internal.storage.PlainReason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Reads a settings file, and the files beside it that belong to its profiles. Single-use. */
public final class SettingsFiles {
  private final SettingsFormat format;
  private final Consumer<String> notes;
  private final List<Assignment> retyped = new ArrayList<>();
  private List<Assignment> assignments = List.of();

  public SettingsFiles(SettingsFormat format, Consumer<String> notes) {
    this.format = format;
    this.notes = notes;
  }

  public static String source(String file) {
    return file.equals("-") ? "standard input" : file;
  }

  /** Reads {@code file}, or standard input if it is {@code -}. The keys keep their order. */
  public Map<String, String> read(String file, List<String> requested) {
    List<List<Assignment>> main = documents(file);
    var profiles = new Profiles(requested, main);
    var selected = new ArrayList<>(profiles.select(main));
    var unknown = new ArrayList<>(requested);
    for (String profile : profiles.active()) {
      int dot = file.lastIndexOf('.');
      String sibling = dot < 0 ? "" : file.substring(0, dot) + "-" + profile + file.substring(dot);
      if (profile.matches("[\\w.+@-]+") && Files.isRegularFile(Path.of(sibling))) {
        notes.accept("also read " + sibling);
        selected.addAll(profiles.select(documents(sibling)));
        unknown.remove(profile);
      }
    }
    unknown.removeIf(profiles::isMentioned);
    unknown.forEach(name -> notes.accept("no document or file names the profile '" + name + "'"));
    Map<String, String> settings = SettingKeys.merge(selected);
    assignments = selected.stream().flatMap(List::stream).toList();
    noteRetyped();
    return settings;
  }

  /** Returns the names that {@link #read} found to be lists with elements. */
  public List<String> lists() {
    return assignments.stream()
        .filter(each -> each.name().indexOf("[0]") > 0)
        .map(each -> each.name().replaceFirst("(?<=.)\\.?\\[0].*", ""))
        .distinct()
        .toList();
  }

  private void noteRetyped() {
    Set<Assignment> marked = Set.copyOf(retyped);
    List<Assignment> found = assignments.stream().filter(marked::contains).toList();
    if (!found.isEmpty()) {
      notes.accept(
          "'%s'%s keeps its text, which Spring would read from YAML as a different number: quote it, or write it in plain decimal"
              .formatted(
                  found.get(0).name(),
                  found.size() == 1 ? "" : " (and " + (found.size() - 1) + " more)"));
    }
  }

  private List<List<Assignment>> documents(String file) {
    var settings = new SettingsCollector(source(file));
    String text = TextDecoder.decode(source(file), content(file));
    format.parse(TextDecoder.withLineFeeds(text), settings);
    settings.warnings().forEach(notes);
    retyped.addAll(settings.retyped());
    return settings.documents();
  }

  private static byte[] content(String file) {
    try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
      byte[] bytes = in.readNBytes(SettingsCollector.MAX_BYTES + 1);
      if (bytes.length > SettingsCollector.MAX_BYTES) {
        throw new InvalidArgumentException(
            "%s is larger than %s MiB: split it"
                .formatted(source(file), SettingsCollector.MAX_BYTES >> 20));
      }
      return bytes;
    } catch (IOException e) {
      throw new InvalidArgumentException(
          "cannot read " + source(file) + ": " + PlainReason.of(e), e);
    }
  }
}
