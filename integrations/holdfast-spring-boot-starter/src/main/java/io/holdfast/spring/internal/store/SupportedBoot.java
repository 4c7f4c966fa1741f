package io.holdfast.spring.internal.store;

import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.SpringVersion;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Explains a start-up that would fail on an old Spring Boot. It compares no versions, because some
 * applications work on 3.4. As a condition, it runs before Spring loads the classes of the beans.
 */
public final class SupportedBoot implements Condition {
  /** Fails before Spring Framework 6.2. */
  public static void require() {
    try {
      // A class literal needs no reflection hint in a native image.
      var _ = BeanFactoryInitializer.class.getName();
    } catch (NoClassDefFoundError missing) {
      throw tooOld();
    }
  }

  public static SetupException tooOld() {
    return new SetupException(
        "Holdfast's starter needs Spring Boot 3.5 or 4, but found %s with Spring Framework %s."
            .formatted(SpringBootVersion.getVersion(), SpringVersion.getVersion()),
        "Upgrade Spring Boot, or use Holdfast's libraries without the starter.");
  }

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    require();
    return true;
  }
}
