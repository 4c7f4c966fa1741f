package io.holdfast.spring.internal.config;

import io.holdfast.spring.internal.config.SettingsCheck.Target;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The reasons why a bucket's values would not be accepted.
 *
 * @param ofBeans by properties bean
 * @param ofAnnotations by the key that one of Holdfast's annotations reads
 */
record Problems(Map<Target, String> ofBeans, Map<String, String> ofAnnotations) {
  boolean isEmpty() {
    return ofBeans.isEmpty() && ofAnnotations.isEmpty();
  }

  List<String> reasons() {
    return Stream.concat(ofBeans.values().stream(), ofAnnotations.values().stream()).toList();
  }

  Problems without(Problems others) {
    var beans = new LinkedHashMap<>(ofBeans);
    beans.entrySet().removeAll(others.ofBeans.entrySet());
    var annotations = new HashMap<>(ofAnnotations);
    annotations.entrySet().removeAll(others.ofAnnotations.entrySet());
    return new Problems(beans, annotations);
  }
}
