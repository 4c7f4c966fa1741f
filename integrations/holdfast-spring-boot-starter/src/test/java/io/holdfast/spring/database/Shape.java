package io.holdfast.spring.database;

import static io.holdfast.spring.database.Managers.JDBC;
import static io.holdfast.spring.database.Managers.JMS;
import static io.holdfast.spring.database.Managers.JPA;
import static io.holdfast.spring.database.Managers.JTA;
import static io.holdfast.spring.database.Managers.JTA_ENTITIES;
import static io.holdfast.spring.database.Managers.JTA_SQL;
import static io.holdfast.spring.database.Managers.LAZY;
import static io.holdfast.spring.database.Managers.LAZY_SQL;
import static io.holdfast.spring.database.Managers.ROUTED;
import static io.holdfast.spring.database.Managers.ROUTED_SQL;
import static io.holdfast.spring.database.Managers.SECOND;
import static io.holdfast.spring.database.Managers.SECOND_R2DBC;
import static io.holdfast.spring.database.Managers.SECOND_SQL;
import static io.holdfast.spring.database.Shape.Trait.AUTO_COMMITS;
import static io.holdfast.spring.database.Shape.Trait.FAILS;
import static io.holdfast.spring.database.Shape.Trait.NO_FENCE;
import static io.holdfast.spring.database.Shape.Trait.OLD_SNAPSHOT;
import static io.holdfast.spring.database.Shape.Trait.OLD_VERSION;
import static org.springframework.transaction.annotation.Propagation.MANDATORY;
import static org.springframework.transaction.annotation.Propagation.NESTED;
import static org.springframework.transaction.annotation.Propagation.NEVER;
import static org.springframework.transaction.annotation.Propagation.NOT_SUPPORTED;
import static org.springframework.transaction.annotation.Propagation.REQUIRED;
import static org.springframework.transaction.annotation.Propagation.REQUIRES_NEW;
import static org.springframework.transaction.annotation.Propagation.SUPPORTS;
import static org.springframework.transaction.event.TransactionPhase.AFTER_COMMIT;
import static org.springframework.transaction.event.TransactionPhase.BEFORE_COMMIT;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.event.TransactionPhase;

/** One way to build an application. A successful request adds one to one of its counters. */
record Shape(String name, Consumer<Scenario> request, List<Trait> traits) {
  static final List<Shape> ALL = new ArrayList<>();

  enum Trait {
    /** The manual excludes fencing. */
    NO_FENCE,
    /** There is no transaction to fence or to roll back. */
    AUTO_COMMITS,
    /**
     * The method changes an entity from before the lock that has a version, so Hibernate may refuse
     * a call.
     */
    OLD_VERSION,
    /** The caller's transaction has read before the lock, which matters on MariaDB. */
    OLD_SNAPSHOT,
    /** Every request fails, also without a lock. */
    FAILS
  }

  boolean has(Trait trait) {
    return traits.contains(trait);
  }

  private static void add(String name, Consumer<Scenario> request, Trait... traits) {
    ALL.add(new Shape(name, request, List.of(traits)));
  }

  static {
    propagations();
    managers();
    routing();
    listeners();
    entities();
    twoLocks();
    mappings();
    workAroundTheMethod();
    add("R2DBC", s -> s.reactiveMethod().block());
    add("R2DBC, joined", s -> Access.R2DBC.transaction(s.reactiveMethod()).block());
    add(
        "R2DBC, second database between",
        s ->
            Access.R2DBC
                .transaction(
                    SECOND_R2DBC
                        .transactional(s.reactiveMethod())
                        .then(Access.R2DBC.pause(Scenario.REST_OF_REQUEST)))
                .block(),
        NO_FENCE);
  }

  private static void propagations() {
    for (Propagation each : List.of(REQUIRED, REQUIRES_NEW, NESTED)) {
      add(each + " alone", s -> s.method(JDBC, each, s::increment));
    }
    for (Propagation each : List.of(SUPPORTS, NOT_SUPPORTED, NEVER)) {
      add(each + " alone", s -> s.method(JDBC, each, s::increment), AUTO_COMMITS);
    }
    add("MANDATORY alone", s -> s.method(JDBC, MANDATORY, s::increment), FAILS);
    for (Propagation each : List.of(REQUIRED, REQUIRES_NEW, NESTED, SUPPORTS, MANDATORY)) {
      add(each + " inside", s -> s.in(JDBC, () -> s.method(JDBC, each, s::increment)));
    }
    add(
        "NOT_SUPPORTED inside",
        s -> s.in(JDBC, () -> s.method(JDBC, NOT_SUPPORTED, s::increment)),
        AUTO_COMMITS);
    add("NEVER inside", s -> s.in(JDBC, () -> s.method(JDBC, NEVER, s::increment)), FAILS);
  }

  private static void managers() {
    add(
        "second database between",
        s -> s.in(JDBC, () -> s.in(SECOND, () -> s.method(JDBC, s::increment))));
    add("second database around", s -> s.in(SECOND, () -> s.method(JDBC, s::increment)));
    add(
        "second database inside",
        s -> s.in(JDBC, () -> s.method(SECOND, () -> s.increment(SECOND_SQL))));
    add(
        "second database between, not transactional",
        s -> s.in(JDBC, () -> s.in(SECOND, () -> s.method(null, s::increment))),
        NO_FENCE);
    add("JMS between", s -> s.in(JDBC, () -> s.in(JMS, () -> s.method(JDBC, s::increment))));
    add(
        "JMS between, after a read",
        s ->
            s.in(
                JDBC,
                () -> {
                  s.balance(Bank.SQL);
                  s.in(JMS, () -> s.method(JDBC, s::increment));
                }),
        OLD_SNAPSHOT);
    add(
        "JMS between, JPA",
        s -> s.in(JPA, () -> s.in(JMS, () -> s.method(JPA, () -> s.guest().points++))));
    add("JMS", s -> s.method(JMS, s::send), NO_FENCE);
    add("JMS, joined", s -> s.in(JMS, () -> s.method(JMS, s::send)), NO_FENCE);
    add("JTA", s -> s.method(JTA, () -> s.increment(JTA_SQL)), NO_FENCE);
    add(
        "JTA with JPA",
        s -> s.method(JTA, () -> JTA_ENTITIES.find(Account.class, s.name).balance++),
        NO_FENCE);
    add(
        "JTA, second database between",
        s -> s.in(JTA, () -> s.in(SECOND, () -> s.method(JTA, () -> s.increment(JTA_SQL)))),
        NO_FENCE);
    add(
        "JPA beside JDBC",
        s ->
            s.method(
                SECOND,
                () -> {
                  Bank.ENTITIES.find(Account.class, s.name);
                  s.increment(SECOND_SQL);
                }));
    var noBean = new DataSourceTransactionManager(Bank.SQL.getDataSource());
    add("manager that is no bean", s -> s.in(noBean, () -> s.method(JDBC, s::increment)));
  }

  private static void routing() {
    add("routing", s -> s.asTenant(() -> s.method(ROUTED, () -> s.increment(ROUTED_SQL))));
    add(
        "lazy",
        s -> s.asTenant(() -> s.in(LAZY, () -> s.method(LAZY, () -> s.increment(LAZY_SQL)))));
    add(
        "lazy, routed by the method",
        s -> s.in(LAZY, () -> s.method(LAZY, () -> s.asTenant(() -> s.increment(LAZY_SQL)))));
    add(
        "lazy, routed by a listener's method",
        s ->
            s.listener(
                LAZY,
                AFTER_COMMIT,
                () -> s.method(LAZY, () -> s.asTenant(() -> s.increment(LAZY_SQL)))));
  }

  private static void listeners() {
    for (TransactionPhase phase : TransactionPhase.values()) {
      add(phase + " listener", s -> s.listener(JDBC, phase, () -> s.method(JDBC, s::increment)));
      add(
          phase + " listener, REQUIRES_NEW",
          s -> s.listener(JPA, phase, () -> s.method(JPA, REQUIRES_NEW, () -> s.guest().points++)));
    }
    add(
        "listener, not transactional",
        s -> s.listener(JDBC, AFTER_COMMIT, () -> s.method(null, s::increment)),
        NO_FENCE);
    add(
        "listener before JPA's commit",
        s -> s.listener(JPA, BEFORE_COMMIT, () -> s.method(JPA, () -> s.guest().points++)));
    add(
        "listener after JPA's commit",
        s -> s.listener(JPA, AFTER_COMMIT, () -> s.method(JPA, s::increment)),
        AUTO_COMMITS);
  }

  private static void entities() {
    field("plain", s -> s.guest().points++);
    field("lazy", s -> s.guest().stamps++);
    field("converted", s -> s.guest().wallet.coins++);
    field("JSON", s -> s.guest().profile.visits++);
    field("versioned", s -> s.subscriber().points++, OLD_VERSION);
    add("versioned field", s -> s.method(JPA, () -> s.subscriber().points++));
    add("invalid entity", s -> s.method(JPA, () -> s.guest().points--), FAILS);
    add(
        "entity of the caller's transaction",
        s ->
            s.in(
                JPA,
                () -> {
                  s.guest();
                  s.method(JPA, () -> s.guest().points++);
                }),
        OLD_SNAPSHOT);
  }

  private static void twoLocks() {
    add("two locks under JMS", s -> s.in(JMS, () -> s.bothMethods(JDBC, REQUIRED, s::increment)));
    add(
        "two locks under JMS, JPA",
        s -> s.in(JMS, () -> s.bothMethods(JPA, REQUIRED, () -> s.guest().points++)));
    add(
        "two locks, REQUIRES_NEW",
        s -> s.in(JDBC, () -> s.bothMethods(JDBC, REQUIRES_NEW, s::increment)));
    add(
        "two locks, REQUIRES_NEW in JPA",
        s -> s.in(JPA, () -> s.bothMethods(JPA, REQUIRES_NEW, () -> s.guest().points++)));
    add(
        "two locks, REQUIRES_NEW in JTA",
        s -> s.in(JTA, () -> s.bothMethods(JTA, REQUIRES_NEW, () -> s.increment(JTA_SQL))),
        NO_FENCE);
    add(
        "two locks, NOT_SUPPORTED",
        s -> s.in(JDBC, () -> s.bothMethods(JDBC, NOT_SUPPORTED, s::increment)),
        AUTO_COMMITS);
    add(
        "two locks in one transaction",
        s ->
            s.in(
                JPA,
                () -> {
                  s.otherMethod(JPA, REQUIRED);
                  s.method(JPA, () -> s.guest().points++);
                }));
    add(
        "two locks, entity loaded between them",
        s ->
            s.openInView(() -> {
              s.otherMethod(JPA, REQUIRED);
              s.basket();
              s.method(JPA, () -> s.basket().items++);
            }));
    add(
        "JDBC's REQUIRES_NEW, writing through the caller's JPA",
        s -> s.in(JPA, () -> s.method(JDBC, REQUIRES_NEW, () -> s.guest().points++)),
        NO_FENCE);
  }

  /** No other request changes these baskets, so no call may be refused. */
  private static void mappings() {
    ownEntity("eager set", Scenario::ownBasket, basket -> basket.items++);
    ownEntity(
        "new cascaded child", Scenario::ownBasket, basket -> basket.payment = new Basket.Payment());
    ownEntity(
        "rounded double",
        s -> saved(s, basket -> basket.price = 1.0 / 3),
        basket -> basket.items++);
    ownEntity(
        "column transformer",
        s -> saved(s, basket -> basket.code = "abc"),
        basket -> basket.items++);
    ownEntity(
        "column default",
        s -> {
          var basket = new Basket();
          s.in(JPA, () -> Bank.ENTITIES.persist(basket));
          return basket;
        },
        basket -> basket.items++);
  }

  private static Basket saved(Scenario s, Consumer<Basket> change) {
    Basket basket = s.ownBasket();
    s.in(JPA, () -> change.accept(basket));
    return basket;
  }

  private static void ownEntity(
      String kind, Function<Scenario, Basket> load, Consumer<Basket> change) {
    add(
        kind + ", open-in-view",
        s ->
            s.openInView(() -> {
              Basket basket = load.apply(s);
              s.method(
                  JPA,
                  () -> {
                    change.accept(basket);
                    s.guest().points++;
                  });
            }));
  }

  private static void workAroundTheMethod() {
    add(
        "new cascaded child after the method",
        s ->
            s.in(
                JPA,
                () -> {
                  Basket basket = s.ownBasket();
                  s.method(JPA, () -> s.guest().points++);
                  basket.payment = new Basket.Payment();
                }),
        OLD_SNAPSHOT);
    add(
        "other entity changed after the method",
        s ->
            s.in(
                JPA,
                () -> {
                  Basket shared = s.basket();
                  s.method(JPA, () -> s.guest().points++);
                  shared.seen = System.nanoTime();
                }),
        OLD_SNAPSHOT);
    add(
        "other entity changed before the method, which flushes it",
        s ->
            s.in(
                JPA,
                () -> {
                  s.basket().seen = System.nanoTime();
                  s.method(
                      JPA,
                      () -> {
                        Bank.ENTITIES
                            .createQuery("SELECT p.id FROM Payment p WHERE p.id = ''", String.class)
                            .getResultList();
                        s.guest().points++;
                        Bank.ENTITIES.flush();
                      });
                }),
        OLD_SNAPSHOT);
    add(
        "entity changed before and in the method",
        s ->
            s.in(
                JPA,
                () -> {
                  s.basket().seen = System.nanoTime();
                  s.method(JPA, () -> s.basket().items++);
                }),
        OLD_SNAPSHOT);
  }

  private static void field(String kind, Consumer<Scenario> increment, Trait... traits) {
    add(
        kind + " field, open-in-view",
        s ->
            s.openInView(() -> {
              var _ = traits.length == 0 ? s.guest() : s.subscriber();
              s.method(JPA, () -> increment.accept(s));
            }),
        traits);
  }
}
