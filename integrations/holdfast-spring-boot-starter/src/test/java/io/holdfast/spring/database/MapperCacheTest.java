package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.util.concurrent.CompletableFuture;
import org.apache.ibatis.annotations.Select;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(60)
class MapperCacheTest {
  interface Accounts {
    @Select("SELECT balance FROM account WHERE id = #{id}")
    int balance(String id);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNotAnswerAQueryUnderALockFromTheSessionsCache(boolean annotated) throws Exception {
    String name = "mapper:" + annotated;
    Bank.open(name);
    var factory = new SqlSessionFactoryBean();
    factory.setDataSource(Bank.SQL.getDataSource());
    var sessions = new SqlSessionTemplate(factory.getObject());
    sessions.getConfiguration().addMapper(Accounts.class);
    Accounts accounts = sessions.getMapper(Accounts.class);
    var transactions = new TransactionTemplate(Managers.JDBC);
    transactions.setIsolationLevel(Connection.TRANSACTION_READ_COMMITTED);

    transactions.executeWithoutResult(status -> {
      assertEquals(0, accounts.balance(name));
      CompletableFuture.runAsync(Access.JDBC.increment(name, 0)::block).join();
      assertEquals(0, accounts.balance(name), "the cache answers");
      Runnable read = () -> assertEquals(1, accounts.balance(name));
      if (annotated) {
        Access.JDBC.methods().lockedTransaction(name, read);
      } else {
        var lock = Bank.LOCKS.mutex(name).asLock();
        lock.lock();
        try {
          read.run();
        } finally {
          lock.unlock();
        }
      }
    });
  }
}
