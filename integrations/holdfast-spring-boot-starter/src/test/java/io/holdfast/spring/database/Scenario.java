package io.holdfast.spring.database;

import io.holdfast.locks.Hold;
import io.holdfast.spring.CurrentToken;
import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.ReactiveLocks;
import io.holdfast.spring.database.Customer.Guest;
import io.holdfast.spring.database.Customer.Subscriber;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.aop.framework.Advised;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.MatchAlwaysTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The rows, the lock and the observations for one {@link Shape} with one kind of annotation. */
final class Scenario {
  static final ThreadLocal<Scenario> CURRENT = new ThreadLocal<>();

  private static final AtomicInteger NAMES = new AtomicInteger();
  private static final ThreadLocal<List<RuntimeException>> FAILURES = new ThreadLocal<>();
  private static final EntityManagerFactory FACTORY =
      Bank.CONTEXT.getBean(EntityManagerFactory.class);

  /** Lets another caller in, if the lock is released too early. */
  static final Duration REST_OF_REQUEST = Duration.ofMillis(8);

  enum Annotation {
    NONE,
    LOCK,
    FENCE
  }

  static class Methods {
    public void plain(Runnable work) {
      work.run();
    }

    @DistributedLock("#{#name}")
    public void locked(String name, Runnable work) {
      work.run();
    }

    @DistributedLock(name = "#{#name}", fenced = true)
    public void fenced(String name, Runnable work) {
      work.run();
    }
  }

  final String name = "shape:" + NAMES.incrementAndGet();
  final List<String> trace = new CopyOnWriteArrayList<>();
  final AtomicInteger messages = new AtomicInteger();
  volatile boolean losesLock;
  private final AtomicInteger requests = new AtomicInteger();
  private final Shape shape;
  private final Annotation annotation;

  Scenario(Shape shape, Annotation annotation) {
    this.shape = shape;
    this.annotation = annotation;
    Managers.SECOND_SQL.update("INSERT INTO account VALUES (?, 0)", name);
    Access.JPA
        .methods()
        .transaction(() -> {
          Bank.open(name);
          Basket.insert(name, name);
          for (Customer customer : List.of(new Guest(), new Subscriber())) {
            customer.id = name;
            customer.account = Bank.ENTITIES.getReference(Account.class, name);
            Bank.ENTITIES.persist(customer);
          }
        });
  }

  static void note(String event) {
    Scenario current = CURRENT.get();
    if (current != null) {
      current.trace.add(event);
    }
  }

  /** Makes one request. Returns its failure, also one that a listener's caller does not see. */
  RuntimeException request() {
    var failures = new ArrayList<RuntimeException>();
    CURRENT.set(this);
    FAILURES.set(failures);
    try {
      shape.request().accept(this);
    } catch (RuntimeException e) {
      failures.add(0, e);
    } finally {
      CURRENT.remove();
    }
    return failures.isEmpty() ? null : failures.get(0);
  }

  /** Returns every counter that a request can change, and last the entity's version. */
  List<Integer> state() {
    try (EntityManager entities = FACTORY.createEntityManager()) {
      Subscriber subscriber = entities.find(Subscriber.class, name);
      return List.of(
          Bank.balance(name),
          balance(Managers.SECOND_SQL),
          messages.get(),
          entities.find(Basket.class, name).items,
          entities.find(Guest.class, name).total(),
          subscriber.total(),
          subscriber.version);
    }
  }

  int total() {
    return state().stream().limit(6).mapToInt(Integer::intValue).sum();
  }

  void method(TransactionManager manager, Runnable body) {
    method(manager, Propagation.REQUIRED, body);
  }

  /** Calls the method under test. Without a manager, it is not transactional. */
  void method(TransactionManager manager, Propagation propagation, Runnable body) {
    Methods methods = methods(manager, propagation);
    Runnable work =
        () -> {
          note("started");
          body.run();
          if (losesLock) {
            lose(CurrentToken.hold()).join();
          }
        };
    try {
      switch (annotation) {
        case NONE -> methods.plain(work);
        case LOCK -> methods.locked(name, work);
        case FENCE -> methods.fenced(name, work);
      }
    } catch (RuntimeException e) {
      FAILURES.get().add(e);
      throw e;
    }
    Access.JDBC.pause(REST_OF_REQUEST).block();
  }

  private static Methods methods(TransactionManager manager, Propagation propagation) {
    Methods methods = Managers.bean(new Methods());
    if (manager != null) {
      var declared = new MatchAlwaysTransactionAttributeSource();
      declared.setTransactionAttribute(new DefaultTransactionAttribute(propagation.value()));
      var proxy = (Advised) methods;
      // @Transactional has this place, before the starter's innermost advice.
      proxy.addAdvice(proxy.getAdvisorCount() - 1, new TransactionInterceptor(manager, declared));
    }
    return methods;
  }

  /** Calls an empty method under a second lock. */
  void otherMethod(TransactionManager manager, Propagation propagation) {
    Methods methods = methods(manager, propagation);
    if (annotation == Annotation.NONE) {
      methods.plain(() -> {});
    } else {
      methods.locked(name + ":other", () -> {});
    }
    Access.JDBC.pause(REST_OF_REQUEST).block();
  }

  /**
   * Calls the method under test and the other one, in an order that alternates between requests.
   */
  void bothMethods(TransactionManager manager, Propagation propagation, Runnable body) {
    boolean otherFirst = requests.incrementAndGet() % 2 == 0;
    if (otherFirst) {
      otherMethod(manager, propagation);
    }
    method(manager, propagation, body);
    if (!otherFirst) {
      otherMethod(manager, propagation);
    }
  }

  /** Returns a call of a method that increments the balance in an R2DBC transaction. */
  Mono<Void> reactiveMethod() {
    Mono<Void> work =
        Access.R2DBC
            .increment(name, 0)
            .then(
                losesLock
                    ? ReactiveLocks.hold()
                        .flatMap(hold -> Mono.fromFuture(lose(hold), true))
                        .publishOn(Schedulers.boundedElastic())
                        .then()
                    : Mono.empty());
    Mono<Void> call =
        switch (annotation) {
          case NONE -> Access.R2DBC.transaction(work);
          case LOCK -> Access.REACTIVE.lockedTransaction(name, work);
          case FENCE -> Access.REACTIVE.fencedTransaction(name, work);
        };
    return call.then(Access.R2DBC.pause(REST_OF_REQUEST));
  }

  private CompletableFuture<?> lose(Hold hold) {
    return Bank.LOCKS
        .holderAsync(name)
        .thenCompose(holder -> Bank.LOCKS.evictAsync(name, holder.orElseThrow()))
        .thenCompose(evicted -> hold.lost());
  }

  void in(PlatformTransactionManager manager, Runnable work) {
    new TransactionTemplate(manager).executeWithoutResult(status -> work.run());
    Access.JDBC.pause(REST_OF_REQUEST).block();
  }

  /** Runs work in a transactional event listener, after a transaction that reaches that phase. */
  void listener(PlatformTransactionManager manager, TransactionPhase phase, Runnable work) {
    new TransactionTemplate(manager)
        .executeWithoutResult(status -> {
          TransactionalApplicationListener.<Runnable>forPayload(phase, Runnable::run)
              .onApplicationEvent(new PayloadApplicationEvent<>(this, work));
          if (phase == TransactionPhase.AFTER_ROLLBACK) {
            status.setRollbackOnly();
          }
        });
  }

  void openInView(Runnable work) {
    try (EntityManager entities = FACTORY.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(FACTORY, new EntityManagerHolder(entities));
      work.run();
    } finally {
      TransactionSynchronizationManager.unbindResource(FACTORY);
    }
  }

  void asTenant(Runnable work) {
    Managers.TENANT.set("bank");
    try {
      work.run();
    } finally {
      Managers.TENANT.remove();
    }
  }

  int balance(JdbcTemplate sql) {
    return sql.queryForObject("SELECT balance FROM account WHERE id = ?", Integer.class, name);
  }

  void increment() {
    increment(Bank.SQL);
  }

  void increment(JdbcTemplate sql) {
    sql.update("UPDATE account SET balance = ? WHERE id = ?", balance(sql) + 1, name);
  }

  void send() {
    Managers.QUEUE.send("payments", session -> session.createMessage());
  }

  Guest guest() {
    return Bank.ENTITIES.find(Guest.class, name);
  }

  Subscriber subscriber() {
    return Bank.ENTITIES.find(Subscriber.class, name);
  }

  /** Returns the basket that all requests share. */
  Basket basket() {
    return Bank.ENTITIES.find(Basket.class, name);
  }

  /** Returns a basket that no other request uses. */
  Basket ownBasket() {
    return Bank.ENTITIES.find(Basket.class, Basket.insert(name));
  }
}
