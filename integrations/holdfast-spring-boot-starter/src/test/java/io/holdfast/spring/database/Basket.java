package io.holdfast.spring.database;

import jakarta.persistence.CascadeType;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Table;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.hibernate.annotations.ColumnTransformer;
import org.hibernate.annotations.Formula;

/** An entity with unusual mappings, none of which a lock may disturb. */
@Entity
@Table(name = "basket")
class Basket {
  static final List<String> TABLES =
      List.of(
          "basket (id VARCHAR(99) PRIMARY KEY, items INT, seen BIGINT, edits INT, price DECIMAL(10, 2),"
              + " status VARCHAR(9) DEFAULT 'new', code VARCHAR(9), payment VARCHAR(99), payer VARCHAR(99))",
          "basket_line (id VARCHAR(99) PRIMARY KEY, basket VARCHAR(99), seller VARCHAR(99))",
          "basket_note (basket VARCHAR(99), note VARCHAR(9))",
          "payment (id VARCHAR(99) PRIMARY KEY)");

  @Id String id = UUID.randomUUID().toString();
  int items;
  long seen;
  int edits;
  double price;

  @Column(insertable = false)
  String status;

  @ColumnTransformer(write = "UPPER(?)")
  String code;

  @Formula("items + 1")
  Integer next;

  @OneToOne(cascade = CascadeType.ALL)
  @JoinColumn(name = "payment")
  Payment payment;

  @OneToMany(mappedBy = "basket", fetch = FetchType.EAGER)
  Set<Line> lines = new HashSet<>();

  @Embedded Billing billing;

  /** Inserts a basket with one line, behind Hibernate's back. */
  static String insert(String account) {
    String id = UUID.randomUUID().toString();
    insert(id, account);
    return id;
  }

  static void insert(String id, String account) {
    Bank.SQL.update(
        "INSERT INTO basket (id, items, seen, edits, price, payer) VALUES (?, 0, 0, 0, 0, ?)",
        id,
        account);
    Bank.SQL.update("INSERT INTO basket_line VALUES (?, ?, ?)", id, id, account);
    Bank.SQL.update("INSERT INTO basket_note VALUES (?, 'gift')", id);
  }

  @PreUpdate
  void audit() {
    edits++;
  }

  @Entity(name = "Payment")
  @Table(name = "payment")
  static class Payment {
    @Id String id = UUID.randomUUID().toString();
  }

  @Embeddable
  static class Billing {
    @ManyToOne(fetch = FetchType.LAZY)
    @JoinColumn(name = "payer")
    Account payer;

    @ElementCollection
    @CollectionTable(name = "basket_note", joinColumns = @JoinColumn(name = "basket"))
    @Column(name = "note")
    List<String> notes = new ArrayList<>();
  }

  @Entity(name = "Line")
  @Table(name = "basket_line")
  static class Line {
    @Id String id;

    @ManyToOne(fetch = FetchType.LAZY)
    @JoinColumn(name = "basket")
    Basket basket;

    @ManyToOne(fetch = FetchType.LAZY)
    @JoinColumn(name = "seller")
    Account seller;

    @Override
    public int hashCode() {
      return basket == null ? 0 : basket.key().hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Line line && id.equals(line.id);
    }
  }

  String key() {
    return id;
  }
}
