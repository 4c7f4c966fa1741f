package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.boot.sql.init.dependency.DatabaseInitializationDependencyConfigurer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Timeout(60)
class LazyStartTest {
  @Import({StartUpTest.Fenced.class, DatabaseInitializationDependencyConfigurer.class})
  static class Scripted {
    @Bean
    DataSource database() {
      return new DriverManagerDataSource("jdbc:h2:mem:scripted;DB_CLOSE_DELAY=-1");
    }

    @Bean
    DataSourceScriptDatabaseInitializer schema(DataSource database) {
      var settings = new DatabaseInitializationSettings();
      settings.setSchemaLocations(List.of("classpath:io/holdfast/spring/fence.sql"));
      return new DataSourceScriptDatabaseInitializer(database, settings);
    }
  }

  @Test
  void shouldLookForTheFenceTableAfterTheSchemaScript() {
    assumeTrue(
        SpringBootVersion.getVersion().startsWith("3."), "Boot 4 has scripts in other modules");
    try (var context =
        Applications.start(
            Scripted.class, Applications.MEMORY, "spring.main.lazy-initialization=true")) {
      assertTrue(context.isRunning());
    }
  }
}
