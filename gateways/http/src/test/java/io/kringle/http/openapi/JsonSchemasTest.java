package io.kringle.http.openapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.openapi.JsonSchemas.Use;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The schemas of records follow the names and formats that the mapper writes. */
class JsonSchemasTest {
  private final JsonSchemas schemas = new JsonSchemas();

  enum State {
    NOT_STARTED,
    DONE
  }

  record Tree(
      @JsonProperty(value = "ageMillis", required = true) Duration age,
      Optional<Instant> at,
      OptionalLong size,
      Map<String, State> states,
      List<Tree> children,
      @JsonUnwrapped JsonBytes content) {}

  record TreeJson() {}

  @Test
  void aResponseRequiresTheFieldsThatAreAlwaysWritten() throws IOException {
    schemas.of(Tree.class, Use.RESPONSE);

    assertThat(schemas.components().get("JsonSchemasTestTree"))
        .isEqualTo(
            HttpJson.MAPPER.readTree(
                """
                {"type": "object", "required": ["ageMillis", "states", "children"], "properties": {
                  "ageMillis": {"type": "integer", "format": "int64", "description": "Milliseconds"},
                  "at": {"type": "string", "format": "date-time"},
                  "size": {"type": "integer", "format": "int64"},
                  "states": {"type": "object", "additionalProperties":
                    {"type": "string", "enum": ["not-started", "done"]}},
                  "children": {"type": "array", "items":
                    {"$ref": "#/components/schemas/JsonSchemasTestTree"}},
                  "value": {"type": "string"},
                  "base64": {"type": "string", "contentEncoding": "base64"}}}
                """));
  }

  @Test
  void aRequestRequiresOnlyMarkedFieldsAndPermitsNoOthers() {
    schemas.of(Tree.class, Use.REQUEST);

    assertThat(schemas.components().get("JsonSchemasTestTreeRequest").toString())
        .contains("\"required\":[\"ageMillis\"]", "\"additionalProperties\":false");
  }

  @Test
  void anUnknownTypeOrATakenNameIsRejected() {
    schemas.of(Tree.class, Use.RESPONSE);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> schemas.of(TreeJson.class, Use.RESPONSE))
        .withMessageContaining("share the name");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> schemas.of(Thread.class, Use.RESPONSE))
        .withMessageContaining("has no JSON Schema");
  }
}
