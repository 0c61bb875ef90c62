package io.kringle.calls.messages;

import io.kringle.ring.Schema;

/** Assigns the ids that identify the message types of service calls on the wire. */
public final class CallWireNumbers {
  private CallWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .addCarried(390, IdempotencyMessage.Begin.class)
        .addCarried(391, IdempotencyMessage.Granted.class)
        .addCarried(392, IdempotencyMessage.Heartbeat.class)
        .addCarried(393, IdempotencyMessage.HandlerLost.class)
        .addCarried(394, IdempotencyMessage.Complete.class)
        .addCarried(395, IdempotencyMessage.Completed.class)
        .add(397, IdempotencyMessage.Response.class)
        .addCarried(398, IdempotencyMessage.RequestRecord.class)
        .addCarried(399, IdempotencyMessage.ResponseRecord.class);
  }
}
