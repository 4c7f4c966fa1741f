package io.holdfast.spring.internal.transaction;

import jakarta.persistence.PersistenceUnitUtil;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Date;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Compares a property as it is stored with the value that a session has read or written. */
record EntityValues(PersistenceUnitUtil entities) {
  /** MySQL returns six digits of a float. */
  private static final double FLOAT_ERROR = 1e-5;

  boolean differ(Type type, @Nullable Object stored, @Nullable Object known) {
    if (type.isCollectionType() || type.isAnyType() || isUnfetched(stored) || isUnfetched(known)) {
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
      return !Objects.equals(entities.getIdentifier(stored), entities.getIdentifier(known));
    }
    return !type.isEqual(stored, known) && !isRounding(stored, known);
  }

  private static boolean isUnfetched(@Nullable Object value) {
    return value == LazyPropertyInitializer.UNFETCHED_PROPERTY;
  }

  private static @Nullable Object part(ComponentType type, @Nullable Object value, int index) {
    return value == null ? null : type.getPropertyValue(value, index);
  }

  /** A column may have rounded what the session wrote. */
  private static boolean isRounding(Object stored, Object known) {
    if (stored instanceof BigDecimal column && known instanceof BigDecimal written) {
      return column.subtract(written).abs().compareTo(column.ulp()) < 0;
    }
    if (stored instanceof Float column && known instanceof Float written) {
      return Math.abs(column - written) <= Math.abs(written) * FLOAT_ERROR;
    }
    if (stored instanceof Date column && known instanceof Date written) {
      return isRounding(instant(column), instant(written));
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
    return false;
  }

  @SuppressWarnings("JavaUtilDate") // An entity may use that type.
  private static Instant instant(Date time) {
    return time instanceof Timestamp exact
        ? exact.toInstant()
        : Instant.ofEpochMilli(time.getTime());
  }
}
