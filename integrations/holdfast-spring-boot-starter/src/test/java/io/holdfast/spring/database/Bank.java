package io.holdfast.spring.database;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.spring.Applications;
import io.holdfast.spring.LeadershipEvent;
import io.r2dbc.pool.ConnectionPool;
import io.r2dbc.pool.ConnectionPoolConfiguration;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.publisher.Mono;

/**
 * One application with JDBC, JPA and R2DBC, shared by this package's tests. It uses H2, or the
 * database of {@code -Dholdfast.jdbc} and {@code -Dholdfast.r2dbc}, whose tables it drops.
 */
final class Bank {
  static final String JDBC_URL =
      System.getProperty("holdfast.jdbc", "jdbc:h2:mem:matrix;DB_CLOSE_DELAY=-1;USER=sa");
  static final boolean H2 = JDBC_URL.startsWith("jdbc:h2");
  static final boolean MYSQL_SERVER = JDBC_URL.startsWith("jdbc:mysql");

  /** MySQL Server or MariaDB. */
  static final boolean MYSQL = MYSQL_SERVER || JDBC_URL.startsWith("jdbc:mariadb");

  static final ConfigurableApplicationContext CONTEXT =
      Applications.start(Beans.class, Applications.MEMORY);
  static final KeyValueStore STORE = CONTEXT.getBean(KeyValueStore.class);
  static final Locks LOCKS = CONTEXT.getBean(Locks.class);
  static final JdbcTemplate SQL = new JdbcTemplate(CONTEXT.getBean(DataSource.class));
  static final DatabaseClient REACTIVE_SQL =
      DatabaseClient.create(CONTEXT.getBean(ConnectionFactory.class));
  static final EntityManager ENTITIES =
      SharedEntityManagerCreator.createSharedEntityManager(
          CONTEXT.getBean(EntityManagerFactory.class));

  private Bank() {}

  static void open(String account) {
    SQL.update("INSERT INTO account (id, balance) VALUES (?, 0)", account);
  }

  static int balance(String account) {
    return SQL.queryForObject("SELECT balance FROM account WHERE id = ?", Integer.class, account);
  }

  @Qualifier("jdbc")
  static class JdbcMethods extends BlockingMethods {}

  @Qualifier("jpa")
  static class JpaMethods extends BlockingMethods {}

  @SuppressWarnings("serial")
  static class Retries extends NameMatchMethodPointcutAdvisor {
    Retries() {
      super((MethodInterceptor) call -> ((Mono<?>) call.proceed()).retry(2));
      setMappedName("retried");
      setOrder(0);
    }
  }

  @EnableTransactionManagement
  @Import({JdbcMethods.class, JpaMethods.class, ReactiveMethods.class})
  static class Beans {
    private static final int CONNECTIONS = 48;

    /** Makes the application campaign before its first leader-only call. */
    @EventListener
    void elected(LeadershipEvent.Granted event) {}

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Retries retries() {
      return new Retries();
    }

    @Bean
    HikariDataSource dataSource() throws SQLException {
      var source = new HikariDataSource();
      source.setJdbcUrl(JDBC_URL);
      source.setMaximumPoolSize(CONNECTIONS);
      source.setMinimumIdle(1);
      try (var connection = source.getConnection();
          var statement = connection.createStatement()) {
        for (String table : List.of("account", "ledger", "guest", "subscriber", "holdfast_fence")) {
          statement.execute("DROP TABLE IF EXISTS " + table);
        }
        statement.execute(
            "CREATE TABLE account (id VARCHAR(99) PRIMARY KEY, balance INT, opened TIMESTAMP(3) NULL,"
                + " fee DECIMAL(9, 2), city VARCHAR(20), parent VARCHAR(99))");
        statement.execute("CREATE TABLE ledger (account VARCHAR(99), caller INT)");
        for (String customers : List.of("guest", "subscriber")) {
          statement.execute(
              ("CREATE TABLE %s (id VARCHAR(99) PRIMARY KEY, points INT, stamps INT, wallet VARCHAR(99),"
                      + " secret VARCHAR(99), profile %s, account VARCHAR(99), version INT)")
                  .formatted(customers, H2 || MYSQL ? "JSON" : "JSONB"));
        }
        for (String table : Basket.TABLES) {
          statement.execute("DROP TABLE IF EXISTS " + table.substring(0, table.indexOf(' ')));
          statement.execute("CREATE TABLE " + table);
        }
        statement.execute(FenceTable.createStatement(connection));
      }
      return source;
    }

    @Bean
    ConnectionPool connectionFactory(DataSource withTables) {
      String url = System.getProperty("holdfast.r2dbc", "r2dbc:h2:mem://sa@/matrix");
      return new ConnectionPool(
          ConnectionPoolConfiguration.builder(ConnectionFactories.get(url))
              .initialSize(1)
              .maxSize(CONNECTIONS)
              .build());
    }

    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource source) {
      var factory = new LocalContainerEntityManagerFactoryBean();
      factory.setDataSource(source);
      factory.setPackagesToScan(Account.class.getPackageName());
      factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      return factory;
    }

    @Bean
    DataSourceTransactionManager jdbc(DataSource source) {
      return new DataSourceTransactionManager(source);
    }

    @Bean
    JpaTransactionManager jpa(EntityManagerFactory factory) {
      return new JpaTransactionManager(factory);
    }

    @Bean
    R2dbcTransactionManager r2dbc(ConnectionFactory factory) {
      return new R2dbcTransactionManager(factory);
    }

    @Bean
    TransactionalOperator operator(R2dbcTransactionManager manager) {
      return TransactionalOperator.create(manager);
    }
  }
}
