package io.kringle.calls.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Schema;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CallWireNumbersTest {
  @Test
  void everyMessageHasANumberOfThisLayer() {
    Schema schema = new Schema();
    CallWireNumbers.register(schema);
    Set<Class<?>> expected =
        new HashSet<>(List.of(IdempotencyMessage.class.getPermittedSubclasses()));
    expected.addAll(List.of(IdempotencyMessage.Verdict.class.getPermittedSubclasses()));
    expected.remove(IdempotencyMessage.Verdict.class);
    expected.add(IdempotencyMessage.Response.class);

    assertThat(new HashSet<Class<?>>(schema.types().values())).isEqualTo(expected);
    assertThat(schema.types().keySet()).allMatch(number -> number >= 350 && number < 450);
  }
}
