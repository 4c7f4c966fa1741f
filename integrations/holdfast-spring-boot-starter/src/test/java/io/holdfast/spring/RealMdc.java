package io.holdfast.spring;

import org.junit.jupiter.api.function.Executable;
import org.slf4j.MDC;
import org.slf4j.helpers.BasicMDCAdapter;
import org.slf4j.spi.MDCAdapter;

/** The tests' logger discards the MDC, and SLF4J has no public way to replace it. */
final class RealMdc {
  private RealMdc() {}

  /** Runs a test with an MDC that keeps its entries. */
  static void during(Executable test) throws Throwable {
    var install = MDC.class.getDeclaredMethod("setMDCAdapter", MDCAdapter.class);
    install.setAccessible(true);
    MDCAdapter original = MDC.getMDCAdapter();
    install.invoke(null, new BasicMDCAdapter());
    try {
      test.execute();
    } finally {
      install.invoke(null, original);
    }
  }
}
