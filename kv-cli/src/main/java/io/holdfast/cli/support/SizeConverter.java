package io.holdfast.cli.support;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses sizes in bytes with binary suffixes: {@code 500}, {@code 64k}, {@code 256m}, {@code 1g}.
 */
public final class SizeConverter implements ITypeConverter<Long> {
  private static final Pattern FORM = Pattern.compile("(\\d{1,12})([kmgKMG]?)");

  @Override
  public Long convert(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new TypeConversionException(
          "'" + text + "' is not a size: use a value such as 500, 64k, 256m or 1g");
    }
    long amount = Long.parseLong(parts.group(1));
    if (parts.group(2).equalsIgnoreCase("g") && amount > Long.MAX_VALUE >> 30) {
      throw new TypeConversionException("'" + text + "' is too large: use at most 8589934591g");
    }
    return switch (parts.group(2).toLowerCase(Locale.ROOT)) {
      case "k" -> amount << 10;
      case "m" -> amount << 20;
      case "g" -> amount << 30;
      default -> amount;
    };
  }
}
