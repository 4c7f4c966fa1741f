package io.holdfast.spring.database;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

@Entity
@Table(name = "account")
class Account {
  @Id String id;
  int balance;
  Instant opened;
}
