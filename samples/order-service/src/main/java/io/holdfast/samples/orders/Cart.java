package io.holdfast.samples.orders;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** The items of an order. It has no version column: the lock alone prevents lost updates. */
@Entity
class Cart {
  @Id long id;
  int items;
}
