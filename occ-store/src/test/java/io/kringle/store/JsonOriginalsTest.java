package io.kringle.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.kringle.ring.Bytes;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Unknown fields are passed on, and change nothing of the known ones. */
class JsonOriginalsTest {
  record Tag(String text) {}

  record User(
      String name,
      int visits,
      List<Tag> tags,
      @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String password) {
    User {
      name = name.replace("<", "");
    }
  }

  private static String passed(String json, UnaryOperator<User> change) {
    JsonOriginals originals = new JsonOriginals();
    JsonCodec<User> codec = new JsonCodec<>(User.class);
    User read = originals.read(codec, Bytes.utf8(json.replace('\'', '"')));
    return originals.write(codec, change.apply(read), read).toUtf8().replace('"', '\'');
  }

  @Test
  void whatTheTypeCleansHidesOrFillsInStaysSo() {
    assertThat(passed("{'x':{'y':1.50},'name':'<b','password':'p'}", user -> user))
        .isEqualTo("{'name':'b','visits':0,'tags':null,'x':{'y':1.50}}");
  }

  @Test
  void aHiddenFieldIsNotTakenForAnUnknownOneOfTheSameName() {
    assertThat(passed("{'name':'a','password':'p','tags':[{'password':'p'}]}", user -> user))
        .doesNotContain("password");
  }

  @Test
  void elementsThatStayInAListKeepTheirs() {
    assertThat(
            passed(
                "{'name':'a','tags':[{'text':'t','x':1},{'text':'u','x':2}]}",
                user -> new User("b", 1, List.of(user.tags().get(1), new Tag("v")), "")))
        .isEqualTo("{'name':'b','visits':1,'tags':[{'text':'u','x':2},{'text':'v'}]}");
  }
}
