package io.holdfast.spring.database;

import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Table;
import java.math.BigDecimal;
import java.time.Instant;

@Entity
@Table(name = "account")
class Account {
  @Id String id;
  int balance;
  Instant opened;
  BigDecimal fee;
  @Embedded Address address;

  @ManyToOne(fetch = FetchType.LAZY)
  @JoinColumn(name = "parent")
  Account parent;

  @Embeddable
  record Address(String city) {}
}
