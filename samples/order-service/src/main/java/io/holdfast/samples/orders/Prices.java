package io.holdfast.samples.orders;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Is created again whenever the imported bucket changes. */
@RestController
@RefreshScope
class Prices {
  private final int discount;

  Prices(@Value("${orders.discount}") int discount) {
    this.discount = discount;
  }

  @GetMapping("/discount")
  int discount() {
    return discount;
  }
}
