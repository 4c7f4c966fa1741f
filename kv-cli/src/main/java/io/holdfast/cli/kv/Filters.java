package io.holdfast.cli.kv;

import io.holdfast.kv.InvalidArgumentException;
import java.util.List;

/** Validates key filters given on the command line. */
public final class Filters {
  private Filters() {}

  /** Rejects a wildcard inside a token, where it would be matched literally. */
  public static void check(List<String> filters) {
    for (String filter : filters) {
      String[] tokens = filter.split("\\.", -1);
      for (int i = 0; i < tokens.length; i++) {
        String token = tokens[i];
        boolean wild = token.indexOf('*') >= 0 || token.indexOf('>') >= 0;
        boolean whole = token.equals("*") || (token.equals(">") && i == tokens.length - 1);
        if (wild && !whole) {
          throw new InvalidArgumentException(
              "filter '"
                  + filter
                  + "' has a wildcard in '"
                  + token
                  + "': '*' matches one whole dot-separated token and '>' all remaining"
                  + " tokens, as in 'jobs.*' or 'jobs.>'");
        }
      }
    }
  }
}
