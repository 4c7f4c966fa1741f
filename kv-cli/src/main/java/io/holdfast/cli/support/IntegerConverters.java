package io.holdfast.cli.support;

import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;

/** Parses integers, with clear errors for malformed and out-of-range input. */
public final class IntegerConverters {
  private IntegerConverters() {}

  /** Registers the converters with {@code line} and its subcommands. */
  public static void registerAt(CommandLine line) {
    line.registerConverter(int.class, new Converter<>(Integer::valueOf, Integer.MAX_VALUE));
    line.registerConverter(Integer.class, new Converter<>(Integer::valueOf, Integer.MAX_VALUE));
    line.registerConverter(long.class, new Converter<>(Long::valueOf, Long.MAX_VALUE));
    line.registerConverter(Long.class, new Converter<>(Long::valueOf, Long.MAX_VALUE));
  }

  private static <N> N read(String text, Function<String, N> parser, long largest) {
    try {
      return parser.apply(text);
    } catch (NumberFormatException e) {
      boolean number = text.matches("[+-]?\\d+");
      throw new TypeConversionException(
          "'"
              + text
              + "' is "
              + (number ? "out of range: the maximum is " + largest : "not a whole number"));
    }
  }

  /** Not a lambda; see {@link Startup}. */
  private record Converter<N>(Function<String, N> parser, long largest)
      implements CommandLine.ITypeConverter<N> {
    @Override
    public N convert(String text) {
      return read(text, parser, largest);
    }
  }
}
