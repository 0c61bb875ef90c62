package io.kringle.transport.nat;

import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import io.kringle.transport.nat.NatMessage.Accepted;
import io.kringle.transport.nat.NatMessage.Connect;
import io.kringle.transport.nat.NatMessage.DialBack;
import io.kringle.transport.nat.NatMessage.DialledBack;
import io.kringle.transport.nat.NatMessage.Find;
import io.kringle.transport.nat.NatMessage.Found;
import io.kringle.transport.nat.NatMessage.Incoming;
import io.kringle.transport.nat.NatMessage.Observe;
import io.kringle.transport.nat.NatMessage.Observed;
import io.kringle.transport.nat.NatMessage.PunchAnswer;
import io.kringle.transport.nat.NatMessage.PunchOffer;
import io.kringle.transport.nat.NatMessage.PunchSync;
import io.kringle.transport.nat.NatMessage.Refused;
import io.kringle.transport.nat.NatMessage.Reserve;
import io.kringle.transport.nat.NatMessage.Reserved;

/** Assigns the ids that identify the message types of NAT traversal on the wire: 860 to 889. */
public final class NatWireNumbers {
  private NatWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .add(860, Refused.class)
        .add(861, Find.class)
        .add(862, Found.class)
        .add(863, Reserve.class)
        .add(864, Reserved.class)
        .add(865, Observe.class)
        .add(866, Observed.class)
        .add(867, DialBack.class)
        .add(868, DialledBack.class)
        .add(869, Connect.class)
        .add(870, Accepted.class)
        .add(871, Incoming.class)
        .add(872, PunchOffer.class)
        .add(873, PunchAnswer.class)
        .add(874, PunchSync.class)
        .allowFromAllClients(Find.class, Observe.class, DialBack.class, PunchSync.class)
        // A client's addresses cannot be verified. Candidates limits what they can cause.
        .allowFromClients(Reserve.class, message -> Requirement.NONE)
        .allowFromClients(Connect.class, message -> Requirement.NONE)
        .allowFromClients(PunchOffer.class, message -> Requirement.NONE)
        .allowFromClients(PunchAnswer.class, message -> Requirement.NONE);
  }
}
