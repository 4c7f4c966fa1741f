package io.holdfast.samples.orders;

import jakarta.validation.constraints.Max;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.stereotype.Component;
import org.springframework.validation.annotation.Validated;

/** Follows the imported bucket, but never gets a value that breaks its constraint. */
@Component
@Validated
@ConfigurationProperties("limits")
public class Limits {
  @Max(100)
  private volatile int max = 10;

  public int getMax() {
    return max;
  }

  public void setMax(int max) {
    this.max = max;
  }
}
