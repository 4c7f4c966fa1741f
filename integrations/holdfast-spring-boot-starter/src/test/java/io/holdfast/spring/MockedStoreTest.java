package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeansException;
import org.springframework.context.annotation.Bean;

@Timeout(60)
@Tag("extended")
class MockedStoreTest {
  static class MockedStore {
    @Bean
    KeyValueStore store() {
      return mock(KeyValueStore.class);
    }
  }

  static class MockedStoreAndLocks extends MockedStore {
    @Bean
    Locks locks() {
      return mock(Locks.class);
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {MockedStore.class, MockedStoreAndLocks.class})
  void shouldNameTheMockAndTheRemedies(Class<?> beans) {
    var failure = assertThrows(BeansException.class, () -> Applications.start(beans));

    String message = failure.getMostSpecificCause().toString();
    assertTrue(message.contains("seems to be a mock"), message);
    assertTrue(message.contains("@MockitoSpyBean"), message);
    assertTrue(message.contains("holdfast.enabled=false"), message);
  }
}
