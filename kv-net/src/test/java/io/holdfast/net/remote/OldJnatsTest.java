package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class OldJnatsTest {
  /** Runs in a class loader of its own. */
  public static final class Connect implements Callable<Object> {
    @Override
    public Object call() throws InterruptedException {
      return RemoteStore.connect(RemoteOptions.to("nats://127.0.0.1:1").build());
    }
  }

  @Test
  void shouldNameJnatsIfItLacksTheResolver() throws Exception {
    var urls = new ArrayList<URL>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    try (var loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.endsWith(".NatsInetAddress")) {
              throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
          }
        }) {
      var connect =
          (Callable<?>) loader.loadClass(Connect.class.getName()).getConstructor().newInstance();

      String said = assertThrows(RuntimeException.class, connect::call).getMessage();

      assertTrue(said.contains("needs io.nats:jnats"), said);
    }
  }
}
