package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.core.NestedExceptionUtils;

@Timeout(60)
@Tag("extended")
class OldSpringTest {
  /** The test's class path, without the interface that Spring Framework 6.2 has added. */
  private static final class OldSpring extends URLClassLoader {
    OldSpring() throws IOException {
      super(new URL[0], ClassLoader.getPlatformClassLoader());
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        addURL(Path.of(entry).toUri().toURL());
      }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (name.equals(BeanFactoryInitializer.class.getName())) {
        throw new ClassNotFoundException(name);
      }
      return super.findClass(name);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "holdfast:shop"})
  void shouldNameTheVersionThatItNeeds(String imports) throws Exception {
    String[] properties = {"holdfast.url=nats://127.0.0.1:1", "spring.config.import=" + imports};
    Thread thread = Thread.currentThread();
    ClassLoader original = thread.getContextClassLoader();
    try (var old = new OldSpring()) {
      thread.setContextClassLoader(old);
      var start =
          old.loadClass(Applications.class.getName())
              .getMethod("start", Class.class, String[].class);
      Class<?> beans = old.loadClass(Applications.Empty.class.getName());

      var failure =
          assertThrows(
              InvocationTargetException.class, () -> start.invoke(null, beans, properties));

      String message = NestedExceptionUtils.getMostSpecificCause(failure).toString();
      assertTrue(message.contains("needs Spring Boot 3.5 or 4"), message);
    } finally {
      thread.setContextClassLoader(original);
    }
  }
}
