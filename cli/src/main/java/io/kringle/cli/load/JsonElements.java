package io.kringle.cli.load;

import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;

/** Reads the elements of a JSON array as the lines that JSON Lines would have, digits included. */
public final class JsonElements {
  private static final JsonFactory JSON = new JsonFactory();

  private final JsonParser parser;
  private final int maxLength;
  private boolean hasFailed;

  /** An element and the line on which it begins. With a problem, the text is meaningless. */
  public record Element(long line, String text, Optional<String> problem) {}

  /** Creates a reader that buffers little more than {@code maxLength} characters. */
  public JsonElements(Reader reader, int maxLength) {
    parser = JSON.createParser(ObjectReadContext.empty(), reader);
    this.maxLength = maxLength;
  }

  /** Returns the next element. One that is malformed is the last, since no other can be found. */
  public Optional<Element> next() throws IOException {
    try {
      return hasFailed || !findElement() ? Optional.empty() : Optional.of(copy());
    } catch (JacksonIOException unreadable) {
      throw unreadable.getCause();
    } catch (JacksonException malformed) {
      hasFailed = true;
      String problem =
          "not JSON, so the rest of the array is not read: " + malformed.getOriginalMessage();
      return Optional.of(
          new Element(parser.currentLocation().getLineNr(), "", Optional.of(problem)));
    }
  }

  private boolean findElement() {
    while (true) {
      boolean isInArray = parser.streamReadContext().inArray();
      JsonToken token = parser.nextToken();
      if (token != (isInArray ? JsonToken.END_ARRAY : JsonToken.START_ARRAY)) {
        return token != null;
      }
    }
  }

  private Element copy() {
    long line = parser.currentTokenLocation().getLineNr();
    StringWriter text = new StringWriter();
    try (JsonGenerator generator = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      int depth = 0;
      do {
        JsonToken token = depth == 0 ? parser.currentToken() : parser.nextToken();
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        if (text.getBuffer().length() <= maxLength) {
          copyToken(generator);
        }
      } while (depth > 0);
    }
    return text.getBuffer().length() > maxLength
        ? new Element(line, "", Optional.of("longer than " + maxLength + " characters"))
        : new Element(line, text.toString(), Optional.empty());
  }

  private void copyToken(JsonGenerator generator) {
    if (parser.currentToken().isNumeric()) {
      generator.writeNumber(parser.getString());
    } else {
      generator.copyCurrentEvent(parser);
    }
  }
}
