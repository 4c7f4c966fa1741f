package io.holdfast.spring.internal.hold;

import org.springframework.util.ClassUtils;

/** The optional libraries on the class path. Check before using a class that refers to one. */
public final class Libraries {
  public static final boolean TRANSACTIONS =
      has("org.springframework.transaction.TransactionManager");
  public static final boolean JDBC = has("org.springframework.jdbc.datasource.ConnectionHolder");
  public static final boolean HIBERNATE =
      has("org.springframework.orm.jpa.EntityManagerHolder") && has("org.hibernate.Session");
  public static final boolean JTA = has("jakarta.transaction.UserTransaction");
  public static final boolean REACTOR = has("reactor.core.publisher.Mono");
  public static final boolean R2DBC = has("org.springframework.r2dbc.core.DatabaseClient");
  public static final boolean MYSQL_DRIVER =
      has("com.mysql.cj.jdbc.Driver") || has("org.mariadb.jdbc.Driver");

  private Libraries() {}

  public static boolean isMono(Class<?> type) {
    return type.getName().equals("reactor.core.publisher.Mono");
  }

  private static boolean has(String type) {
    return ClassUtils.isPresent(type, Libraries.class.getClassLoader());
  }
}
