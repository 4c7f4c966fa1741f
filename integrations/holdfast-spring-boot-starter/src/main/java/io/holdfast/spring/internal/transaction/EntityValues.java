package io.holdfast.spring.internal.transaction;

import static org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer.UNFETCHED_PROPERTY;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.StatelessSession;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Compares an entity's row with the values that a session has read or written. */
record EntityValues(SessionImplementor session) {
  /** MySQL returns six digits of a float. */
  private static final double FLOAT_ERROR = 1e-5;

  /** Returns whether a flush would write a column that has changed since the entity was loaded. */
  boolean overwritesChange(Object entity, EntityEntry entry, int[] dirty) {
    EntityPersister persister = entry.getPersister();
    Object[] loaded = entry.getLoadedState();
    Supplier<Object[]> read = () -> session.doReturningWork(connection -> read(entry, connection));
    Object[] row = read.get();
    Type[] types = persister.getPropertyTypes();
    IntStream written =
        entity.getClass().isAnnotationPresent(DynamicUpdate.class)
            ? Arrays.stream(dirty)
            : IntStream.range(0, loaded.length);
    int[] changed =
        written
            .filter(
                i -> persister.getPropertyUpdateability()[i] && differ(types[i], row[i], loaded[i]))
            .toArray();
    // A value that differs even between two reads cannot show a change.
    Object[] again = changed.length == 0 ? row : read.get();
    return Arrays.stream(changed).anyMatch(i -> !differ(types[i], row[i], again[i]));
  }

  /** Reads the row in the same transaction. Hibernate itself reports a deleted row. */
  private Object[] read(EntityEntry entry, Connection connection) {
    EntityPersister persister = entry.getPersister();
    // A stateless session runs none of the application's callbacks, such as @PostLoad.
    var options = session.getSessionFactory().withStatelessOptions().connection(connection);
    try (StatelessSession other =
        options.tenantIdentifier(session.getTenantIdentifierValue()).openStatelessSession()) {
      // Hibernate 7 would use its cache, and Hibernate 6 has no mode to set.
      if (other instanceof SharedSessionContractImplementor cached
          && cached.getCacheMode() != CacheMode.IGNORE) {
        cached.setCacheMode(CacheMode.IGNORE);
      }
      Object stored = other.get(persister.getEntityName(), entry.getId());
      return stored == null
          ? entry.getLoadedState()
          : persister.getValues(Hibernate.unproxy(stored));
    }
  }

  private boolean differ(Type type, @Nullable Object stored, @Nullable Object known) {
    if (type.isCollectionType()
        || type.isAnyType()
        || stored == UNFETCHED_PROPERTY
        || known == UNFETCHED_PROPERTY) {
      return false;
    }
    if (type instanceof ComponentType embedded) {
      Type[] parts = embedded.getSubtypes();
      return IntStream.range(0, parts.length)
          .anyMatch(i -> differ(parts[i], part(embedded, stored, i), part(embedded, known, i)));
    }
    if (stored == null || known == null) {
      return stored != known;
    }
    if (type.isEntityType()) {
      var entities = session.getSessionFactory().getPersistenceUnitUtil();
      return !Objects.equals(entities.getIdentifier(stored), entities.getIdentifier(known));
    }
    try {
      // The form for Hibernate's cache has converted values, and JSON as text.
      return !type.isEqual(stored, known)
          && !alike(
              type.disassemble(stored, session, null), type.disassemble(known, session, null));
    } catch (RuntimeException hasNoSuchForm) {
      return false;
    }
  }

  private static @Nullable Object part(ComponentType type, @Nullable Object value, int index) {
    return value == null ? null : type.getPropertyValue(value, index);
  }

  /** A column may have rounded or reformatted what the session wrote. */
  private static boolean alike(@Nullable Object stored, @Nullable Object known) {
    if (stored instanceof String column && known instanceof String written) {
      return members(column).equals(members(written));
    }
    if (stored instanceof BigDecimal column && known instanceof BigDecimal written) {
      return column.subtract(written).abs().compareTo(column.ulp()) < 0;
    }
    if (stored instanceof Float column && known instanceof Float written) {
      return Math.abs(column - written) <= Math.abs(written) * FLOAT_ERROR;
    }
    if (stored instanceof Date column && known instanceof Date written) {
      return alike(instant(column), instant(written));
    }
    if (stored instanceof Temporal column
        && known instanceof Temporal written
        && column.isSupported(ChronoField.NANO_OF_SECOND)) {
      Duration error = Duration.between(column, written).abs();
      return LongStream.iterate(1, unit -> unit <= 1_000_000_000, unit -> unit * 10)
          .anyMatch(
              unit ->
                  column.getLong(ChronoField.NANO_OF_SECOND) % unit == 0
                      && error.compareTo(Duration.ofNanos(unit)) < 0);
    }
    return Objects.deepEquals(stored, known);
  }

  /** Databases pad text, and change the spacing of JSON and the order of its members. */
  private static List<String> members(String text) {
    return Arrays.stream(text.replaceAll("\\s", "").split("[{},\\[\\]]", -1)).sorted().toList();
  }

  @SuppressWarnings("JavaUtilDate") // An entity may use that type.
  private static Instant instant(Date time) {
    return time instanceof Timestamp exact
        ? exact.toInstant()
        : Instant.ofEpochMilli(time.getTime());
  }
}
