package io.kringle.calls;

import io.kringle.ring.Schema;

/** Assigns the message numbers of service calls. */
public final class CallWireNumbers {
  private CallWireNumbers() {}

  /** Registers all messages. */
  public static void register(Schema schema) {
    schema
        .addCarried(390, IdempotencyMessage.Begin.class)
        .addCarried(391, IdempotencyMessage.Go.class)
        .addCarried(392, IdempotencyMessage.UnderWay.class)
        .addCarried(393, IdempotencyMessage.Lost.class)
        .addCarried(394, IdempotencyMessage.End.class)
        .addCarried(395, IdempotencyMessage.Known.class)
        .addCarried(396, IdempotencyMessage.NotNow.class)
        .add(397, IdempotencyMessage.Given.class)
        .addCarried(398, IdempotencyMessage.Remembered.class)
        .addCarried(399, IdempotencyMessage.Answer.class);
  }
}
