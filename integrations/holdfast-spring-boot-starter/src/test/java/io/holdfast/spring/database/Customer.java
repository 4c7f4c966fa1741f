package io.holdfast.spring.database;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Basic;
import jakarta.persistence.Convert;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.PostLoad;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Table;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;

/** Has a counter in each kind of field. None of the fields' classes has {@code equals}. */
@MappedSuperclass
abstract class Customer {
  static final int MAX_POINTS = 1_000_000;

  @Id String id;
  int points;

  @Basic(fetch = FetchType.LAZY)
  int stamps;

  @Convert(converter = AsText.class)
  Wallet wallet = new Wallet();

  @Convert(converter = Salted.class)
  Wallet secret = new Wallet();

  @JdbcTypeCode(SqlTypes.JSON)
  Profile profile = new Profile();

  @ManyToOne(fetch = FetchType.LAZY)
  @JoinColumn(name = "account")
  Account account;

  @Transient int bonus;

  int total() {
    return points + stamps + wallet.coins + profile.visits;
  }

  @PostLoad
  void loaded() {
    Scenario.note("loaded");
    bonus = points / 100;
    points = Math.min(points, MAX_POINTS);
  }

  @PreUpdate
  void validate() {
    Scenario.note("updated");
    if (points < 0) {
      throw new IllegalArgumentException("negative points");
    }
  }

  @Entity(name = "Guest")
  @Table(name = "guest")
  static class Guest extends Customer {}

  @Entity(name = "Subscriber")
  @Table(name = "subscriber")
  static class Subscriber extends Customer {
    @Version int version;
  }

  static class Wallet {
    int coins;
  }

  static class Profile {
    public int visits;
    public Map<String, Integer> pages = new LinkedHashMap<>();
  }

  static class AsText implements AttributeConverter<Wallet, String> {
    @Override
    public String convertToDatabaseColumn(Wallet wallet) {
      return String.valueOf(wallet.coins);
    }

    @Override
    public Wallet convertToEntityAttribute(String text) {
      var wallet = new Wallet();
      wallet.coins = Integer.parseInt(text.replaceAll(":.*", ""));
      return wallet;
    }
  }

  /** Never stores the same text twice, like encryption. */
  static class Salted implements AttributeConverter<Wallet, String> {
    @Override
    public String convertToDatabaseColumn(Wallet wallet) {
      return wallet.coins + ":" + UUID.randomUUID();
    }

    @Override
    public Wallet convertToEntityAttribute(String text) {
      return new AsText().convertToEntityAttribute(text);
    }
  }
}
