package io.holdfast.spring.protection;

import io.holdfast.locks.fencing.FenceTable;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/** A new H2 database with the fence table, for JDBC and R2DBC. */
@EnableTransactionManagement
class Database {
  private final String name = UUID.randomUUID().toString();

  @Bean
  DataSource dataSource() {
    var source = new DriverManagerDataSource("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1;USER=sa");
    new JdbcTemplate(source).execute(FenceTable.CREATE);
    return source;
  }

  @Bean
  @Primary
  DataSourceTransactionManager jdbc(DataSource source) {
    return new DataSourceTransactionManager(source);
  }

  @Bean
  ConnectionFactory connections(DataSource withTable) {
    return ConnectionFactories.get("r2dbc:h2:mem://sa@/" + name);
  }

  @Bean
  R2dbcTransactionManager r2dbc(ConnectionFactory connections) {
    return new R2dbcTransactionManager(connections);
  }

  static List<String> fences(ApplicationContext context) {
    return new JdbcTemplate(context.getBean(DataSource.class))
        .queryForList("SELECT resource FROM holdfast_fence", String.class);
  }
}
