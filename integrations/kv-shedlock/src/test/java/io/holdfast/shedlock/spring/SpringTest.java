package io.holdfast.shedlock.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Tests the Spring example of the ShedLock guide, with two applications on one store. */
class SpringTest {
  private final List<FencingToken> written = new ArrayList<>();

  private AnnotationConfigApplicationContext start(KeyValueStore store) {
    var application = new AnnotationConfigApplicationContext();
    application.getBeanFactory().registerSingleton("store", store);
    application
        .getBeanFactory()
        .registerSingleton("storage", (Reports.Storage) (token, report) -> written.add(token));
    application.register(LockConfig.class, Reports.class);
    application.refresh();
    return application;
  }

  @Test
  void shouldRunAScheduledMethodInOneApplicationOnly() {
    try (var store = InMemoryStore.open();
        var first = start(store);
        var second = start(store)) {
      first.getBean(Reports.class).nightly();
      second.getBean(Reports.class).nightly();

      assertEquals(1, written.size());
    }
  }
}
