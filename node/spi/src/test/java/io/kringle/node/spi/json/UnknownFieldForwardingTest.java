package io.kringle.node.spi.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.kringle.common.Bytes;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Unknown fields are passed on, and change nothing of the known ones. */
class UnknownFieldForwardingTest {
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
    return passed(User.class, json, change);
  }

  private static <T> String passed(Class<T> type, String json, UnaryOperator<T> change) {
    JsonCodec<T> codec = new JsonCodec<>(type);
    Original<T> read = codec.readOriginal(Bytes.utf8(json.replace('\'', '"')));
    return codec.write(read, change.apply(read.value())).toUtf8().replace('"', '\'');
  }

  @Test
  void sanitizedHiddenAndDefaultedFieldsAreNotRestoredFromInput() {
    assertThat(passed("{'x':{'y':1.50},'name':'<b','password':'p'}", user -> user))
        .isEqualTo("{'name':'b','visits':0,'tags':null,'x':{'y':1.50}}");
  }

  @Test
  void hiddenFieldIsNotConfusedWithUnknownFieldOfSameName() {
    assertThat(passed("{'name':'a','password':'p','tags':[{'password':'q'}]}", user -> user))
        .isEqualTo("{'name':'a','visits':0,'tags':[{'text':null,'password':'q'}]}");
  }

  @Test
  void retainedListElementsKeepUnknownFields() {
    assertThat(
            passed(
                "{'name':'a','tags':[{'text':'t','x':1},{'text':'u','x':2}]}",
                user -> new User("b", 1, List.of(user.tags().get(1), new Tag("v")), "")))
        .isEqualTo("{'name':'b','visits':1,'tags':[{'text':'u','x':2},{'text':'v'}]}");
  }

  record Point(float at, int count) {}

  record Track(List<Point> points) {}

  @Test
  void listElementsKeepUnknownFieldsWhenValuesAreNormalized() {
    String json = "{'points':[{'at':52.52000659,'x':1},{'x':null,'at':1.5,'count':null}],'x':[3]}";
    assertThat(passed(Track.class, json, track -> track))
        .isEqualTo(
            "{'points':[{'at':52.520008,'count':0,'x':1},{'at':1.5,'count':0,'x':null}],'x':[3]}");
  }

  record Words(List<String> all) {}

  record Texts(Set<Words> texts) {}

  @Test
  void setElementsKeepTheirOwnUnknownFields() {
    List<String> each =
        List.of("{'all':['c'],'x':3}", "{'all':['b'],'x':2}", "{'all':['a'],'x':1}");
    assertThat(passed(Texts.class, "{'texts':" + each + "}", texts -> texts)).contains(each);
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
  interface Shape {}

  record Circle(int radius) implements Shape {
    public int getWidth() {
      return 2 * radius;
    }
  }

  @Test
  void subtypeKeepsUnknownFieldsAndRecomputesDerivedOnes() {
    assertThat(
            passed(
                Shape.class,
                "{'x':1,'kind':'circle','radius':1,'width':9,'y':2}",
                shape -> new Circle(2)))
        .isEqualTo("{'kind':'circle','radius':2,'width':4,'x':1,'y':2}");
  }

  @JsonDeserialize(builder = Built.Builder.class)
  record Built(int size) {
    static final class Builder {
      @JsonProperty int size;

      public Built build() {
        return new Built(size);
      }
    }
  }

  @Test
  void objectCreatedByBuilderKeepsUnknownFields() {
    assertThat(passed(Built.class, "{'x':{'y':[1]},'size':2}", built -> built))
        .isEqualTo("{'size':2,'x':{'y':[1]}}");
  }
}
