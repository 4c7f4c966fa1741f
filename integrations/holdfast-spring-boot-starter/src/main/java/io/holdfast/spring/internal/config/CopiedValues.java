package io.holdfast.spring.internal.config;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.spring.internal.config.CopiedTexts.Text;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.PropertySources;

/**
 * Finds the changed keys whose old values stay in use, because an annotation copied them when its
 * bean was created. Used by one thread at a time.
 */
final class CopiedValues {
  /** One logger reports everything that may need a restart. */
  private static final Log log = Log.of(UnappliedKeys.class);

  /** What a text was resolved to when it was copied, and the keys that have changed it since. */
  private record Copy(Text text, String value, Set<String> keys) {}

  private final BucketImport imported;
  private final AnnotationSettings annotations;
  private final ConfigurableApplicationContext context;
  private final Map<String, List<Copy>> ofBeans = new HashMap<>();
  private final Map<AnnotationSettings.Use, List<Copy>> ofAnnotations = new HashMap<>();

  CopiedValues(
      BucketImport imported,
      AnnotationSettings annotations,
      ConfigurableApplicationContext context) {
    this.imported = imported;
    this.annotations = annotations;
    this.context = context;
  }

  /**
   * Call before the environment changes. A bean that is new since the last call, such as a lazy
   * one, has copied the values of {@code before}.
   */
  void beforeChange(Settings before) {
    PropertySources sources = sources(before);
    var beans = context.getBeanFactory();
    ofBeans.keySet().removeIf(name -> !beans.containsSingleton(name));
    for (String name : beans.getSingletonNames()) {
      ofBeans.computeIfAbsent(name, _ -> copies(CopiedTexts.ofBean(beans, name), sources));
    }
    for (AnnotationSettings.Use use : annotations.uses()) {
      ofAnnotations.computeIfAbsent(use, _ -> copies(CopiedTexts.of(use), sources));
    }
  }

  private static List<Copy> copies(List<Text> texts, PropertySources sources) {
    return texts.stream()
        .map(text -> new Copy(text, ResolvedText.of(text.text(), sources).value(), new HashSet<>()))
        .toList();
  }

  /** Call after the change. Returns all keys that need a restart, and warns of the changed ones. */
  Set<String> find(Set<String> changed) {
    PropertySources sources = sources(imported.values(context.getEnvironment()));
    var outdated = new TreeSet<String>();
    for (List<Copy> copies : ofBeans.values()) {
      copies.forEach(copy -> outdated.addAll(update(copy, changed, sources)));
    }
    for (List<Copy> copies : ofAnnotations.values()) {
      copies.forEach(copy -> outdated.addAll(update(copy, changed, sources)));
    }
    return outdated;
  }

  private Set<String> update(Copy copy, Set<String> changed, PropertySources sources) {
    var now = ResolvedText.of(copy.text.text(), sources);
    if (now.value().equals(copy.value) || copy.text.isReplaced().getAsBoolean()) {
      copy.keys.clear();
      return copy.keys;
    }
    for (String key : now.among(changed)) {
      copy.keys.add(key);
      log.warn(
          "'{}' changed in bucket '{}', but {} needs a restart to see that",
          key,
          imported.bucket,
          copy.text.where());
    }
    return copy.keys;
  }

  private PropertySources sources(Settings values) {
    return imported.trial.with(context.getEnvironment(), values).stable();
  }
}
