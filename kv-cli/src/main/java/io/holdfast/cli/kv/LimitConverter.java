package io.holdfast.cli.kv;

import io.holdfast.cli.support.SizeConverter;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a size limit or {@code none}. */
final class LimitConverter implements ITypeConverter<Long> {
  /** The value that means "unlimited" in a bucket's configuration. */
  static final long NONE = -1;

  private final SizeConverter sizes = new SizeConverter();

  @Override
  public Long convert(String text) {
    if (text.equals("none")) {
      return NONE;
    }
    try {
      return sizes.convert(text);
    } catch (TypeConversionException e) {
      throw new TypeConversionException(e.getMessage() + ", or none");
    }
  }
}
