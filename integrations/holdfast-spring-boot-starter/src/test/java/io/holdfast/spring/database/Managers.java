package io.holdfast.spring.database;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosNonXADataSourceBean;
import io.holdfast.locks.fencing.FenceTable;
import io.r2dbc.spi.ConnectionFactories;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.Proxy;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.reactive.TransactionalOperator;

/** The transaction managers of {@link Shape}. The second database is always H2. */
final class Managers {
  static final ThreadLocal<String> TENANT = new ThreadLocal<>();

  static final PlatformTransactionManager JDBC =
      Bank.CONTEXT.getBean("jdbc", PlatformTransactionManager.class);
  static final PlatformTransactionManager JPA =
      Bank.CONTEXT.getBean("jpa", PlatformTransactionManager.class);

  static final JdbcTemplate SECOND_SQL =
      new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:second;DB_CLOSE_DELAY=-1;USER=sa"));
  static final PlatformTransactionManager SECOND = manager(SECOND_SQL);
  static final TransactionalOperator SECOND_R2DBC =
      bean(
          TransactionalOperator.create(
              new R2dbcTransactionManager(ConnectionFactories.get("r2dbc:h2:mem://sa@/second"))));

  /** The tenant "bank" has the main database, and everyone else the second. */
  static final JdbcTemplate ROUTED_SQL = new JdbcTemplate(router());

  static final PlatformTransactionManager ROUTED = manager(ROUTED_SQL);
  static final JdbcTemplate LAZY_SQL = new JdbcTemplate(lazyRouter());
  static final PlatformTransactionManager LAZY = manager(LAZY_SQL);

  static final JmsTemplate QUEUE = new JmsTemplate(broker());
  static final PlatformTransactionManager JMS =
      bean(new JmsTransactionManager(QUEUE.getConnectionFactory()));

  static final PlatformTransactionManager JTA = bean(atomikos());
  static final JdbcTemplate JTA_SQL = new JdbcTemplate(jtaDataSource());
  static final EntityManager JTA_ENTITIES =
      SharedEntityManagerCreator.createSharedEntityManager(jtaEntities());

  static {
    SECOND_SQL.execute("CREATE TABLE account (id VARCHAR(99) PRIMARY KEY, balance INT)");
    SECOND_SQL.execute(FenceTable.CREATE);
  }

  private Managers() {}

  /** Treats an object as the application context does its beans. */
  @SuppressWarnings("unchecked")
  static <T> T bean(T instance) {
    return (T)
        Bank.CONTEXT
            .getAutowireCapableBeanFactory()
            .initializeBean(instance, instance.getClass().getSimpleName());
  }

  private static PlatformTransactionManager manager(JdbcTemplate sql) {
    return bean(new DataSourceTransactionManager(sql.getDataSource()));
  }

  private static DataSource router() {
    var router =
        new AbstractRoutingDataSource() {
          @Override
          protected Object determineCurrentLookupKey() {
            return TENANT.get();
          }
        };
    router.setTargetDataSources(Map.of("bank", noted("bank", Bank.SQL)));
    router.setDefaultTargetDataSource(noted("second", SECOND_SQL));
    router.afterPropertiesSet();
    return router;
  }

  private static DataSource lazyRouter() {
    var lazy = new LazyConnectionDataSourceProxy(router());
    lazy.setDefaultAutoCommit(true);
    lazy.setDefaultTransactionIsolation(java.sql.Connection.TRANSACTION_READ_COMMITTED);
    return lazy;
  }

  private static DataSource noted(String name, JdbcTemplate sql) {
    return new DelegatingDataSource(sql.getDataSource()) {
      @Override
      public java.sql.Connection getConnection() throws SQLException {
        Scenario.note("opened " + name);
        return super.getConnection();
      }
    };
  }

  /** A broker that delivers a session's messages to the current scenario when it commits. */
  private static ConnectionFactory broker() {
    Connection connection =
        stub(Connection.class, method -> method.equals("createSession") ? session() : null);
    return stub(ConnectionFactory.class, method -> connection);
  }

  private static Session session() {
    var sent = new AtomicInteger();
    return stub(
        Session.class,
        method ->
            switch (method) {
              case "getTransacted" -> true;
              case "createQueue" -> stub(Queue.class, use -> null);
              case "createMessage" -> stub(Message.class, use -> null);
              case "createProducer" ->
                  stub(MessageProducer.class, use -> use.equals("send") ? sent.addAndGet(1) : null);
              case "commit" -> Scenario.CURRENT.get().messages.addAndGet(sent.getAndSet(0));
              default -> null;
            });
  }

  @SuppressWarnings("ReferenceEquality")
  private static <T> T stub(Class<T> type, Function<String, Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "hashCode" -> System.identityHashCode(proxy);
                  case "equals" -> proxy == arguments[0];
                  case "toString" -> type.getSimpleName();
                  default -> answers.apply(method.getName());
                }));
  }

  private static PlatformTransactionManager atomikos() {
    System.setProperty("com.atomikos.icatch.enable_logging", "false");
    System.setProperty("com.atomikos.icatch.tm_unique_name", "bank");
    System.setProperty("com.atomikos.icatch.default_jta_timeout", "60000");
    var atomikos = new UserTransactionManager();
    return new JtaTransactionManager(atomikos, atomikos);
  }

  private static DataSource jtaDataSource() {
    var source = new AtomikosNonXADataSourceBean();
    source.setUniqueResourceName("bank");
    source.setUrl(Bank.JDBC_URL);
    source.setMaxPoolSize(16);
    source.setLocalTransactionMode(true);
    try {
      source.setDriverClassName(DriverManager.getDriver(Bank.JDBC_URL).getClass().getName());
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    return source;
  }

  private static EntityManagerFactory jtaEntities() {
    var factory = new LocalContainerEntityManagerFactoryBean();
    factory.setJtaDataSource(JTA_SQL.getDataSource());
    factory.setPackagesToScan(Account.class.getPackageName());
    factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    factory.getJpaPropertyMap().put("hibernate.transaction.jta.platform", "Atomikos");
    factory.afterPropertiesSet();
    return factory.getObject();
  }
}
