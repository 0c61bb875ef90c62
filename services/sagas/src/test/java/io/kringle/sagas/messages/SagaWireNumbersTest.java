package io.kringle.sagas.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Schema;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each message and item of sagas has a number in their range. */
class SagaWireNumbersTest {
  @Test
  void everyMessageHasWireNumberInSagaRange() {
    Schema schema = new Schema();
    SagaWireNumbers.register(schema);

    assertThat(List.<Class<?>>copyOf(schema.types().values()))
        .contains(SagaMessage.class.getPermittedSubclasses())
        .contains(SagaRecord.class);
    assertThat(schema.types().keySet()).allMatch(number -> number >= 700 && number < 750);
  }
}
