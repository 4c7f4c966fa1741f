package org.springframework.samples;

import io.holdfast.spring.Partitioned;
import java.util.concurrent.CountDownLatch;

/** A bean in the package of Spring's own sample applications. */
public class SampleRelay {
  private final CountDownLatch called = new CountDownLatch(1);

  @Partitioned(set = "sample", partitions = "{'only'}")
  public void relay(String partition) {
    called.countDown();
  }

  public boolean wasCalled() {
    return called.getCount() == 0;
  }
}
