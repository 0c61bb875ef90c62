package io.kringle.leases.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Schema;
import org.junit.jupiter.api.Test;

class LeaseWireNumbersTest {

  @Test
  void everyMessageAndItemHasWireNumberInLeaseRange() {
    Schema schema = new Schema();
    LeaseWireNumbers.register(schema);

    assertThat(schema.types().values())
        .<Class<?>>map(type -> type)
        .contains(LeaseMessage.class.getPermittedSubclasses())
        .contains(LeaseItem.class.getPermittedSubclasses());
    assertThat(schema.types().keySet()).allMatch(number -> number >= 600 && number < 650);
  }
}
