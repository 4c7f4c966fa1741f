package io.holdfast.cli.settings.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Flattens JSON into dotted keys. Accepts what people write by hand, such as comments. */
final class JsonReader {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(
              JsonReadFeature.ALLOW_JAVA_COMMENTS,
              JsonReadFeature.ALLOW_YAML_COMMENTS,
              JsonReadFeature.ALLOW_TRAILING_COMMA,
              JsonReadFeature.ALLOW_SINGLE_QUOTES,
              JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
          .build();

  private final SettingsCollector settings;

  JsonReader(SettingsCollector settings) {
    this.settings = settings;
  }

  void read(String text) {
    try (JsonParser parser = JSON.createParser(text)) {
      if (parser.nextToken() == null) {
        return;
      }
      if (!parser.isExpectedStartObjectToken()) {
        throw settings.error(line(parser), "the top level must be an object, as in {\"port\": 25}");
      }
      flatten("", parser, 0);
      if (parser.nextToken() != null) {
        throw settings.error(line(parser), "a second document starts here: merge the two objects");
      }
    } catch (StreamConstraintsException e) {
      throw settings.error(
          1, e.getOriginalMessage().replaceFirst(", from `.*`", "") + ": shorten it");
    } catch (JsonProcessingException e) {
      throw settings.error(
          e.getLocation() == null ? 1 : e.getLocation().getLineNr(),
          "invalid JSON: "
              + e.getOriginalMessage()
                  .replaceFirst("( \\([^(]*\\[Source|: enable `).*", "")
                  // An unquoted word may be a password.
                  .replaceFirst("(?s)token '.*'(?=: was expecting)", "token"));
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected failure reading a string", e);
    }
  }

  private void flatten(String key, JsonParser parser, int depth) throws IOException {
    int line = line(parser);
    settings.checkPath(key, line);
    if (parser.currentToken().isStructStart()) {
      settings.visit(depth, line);
    }
    switch (parser.currentToken()) {
      case START_OBJECT -> {
        while (parser.nextToken() != JsonToken.END_OBJECT) {
          String name = parser.currentName();
          parser.nextToken();
          flatten(depth == 0 ? name : key + "." + name, parser, depth + 1);
        }
      }
      case START_ARRAY -> {
        int count = 0;
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          flatten(key + "[" + count++ + "]", parser, depth + 1);
        }
        if (count == 0) {
          settings.add(key, "", line);
        }
      }
      case VALUE_NULL ->
          throw settings.error(
              line, "'" + key + "' has no value: use \"\" for an empty string, or remove the key");
      default -> settings.add(key, parser.getText(), line);
    }
  }

  private static int line(JsonParser parser) {
    return parser.currentTokenLocation().getLineNr();
  }
}
