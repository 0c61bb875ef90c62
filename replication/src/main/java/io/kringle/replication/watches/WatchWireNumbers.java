package io.kringle.replication.watches;

import static io.kringle.common.access.Role.READ;

import io.kringle.replication.records.RecordPermissions;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;

/** Assigns the numbers that identify the messages of watches on the wire. */
public final class WatchWireNumbers {
  private WatchWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .addCarried(162, WatchMessage.WatchRequest.class)
        .addCarried(163, WatchMessage.WatchReply.class)
        .addCarried(164, WatchMessage.Change.class)
        .addCarried(530, Cell.class)
        .addCarried(531, Hint.class)
        .addCarried(532, HintMessage.Subscribe.class)
        .addCarried(533, HintMessage.Collect.class)
        .addCarried(534, HintMessage.CollectArc.class)
        .addCarried(535, HintMessage.Recall.class)
        .addCarried(536, HintMessage.Report.class)
        .addCarried(537, HintMessage.Gap.class)
        .addCarried(538, HintMessage.ArcReport.class)
        .addCarried(539, HintMessage.Raise.class)
        .addCarried(540, HintMessage.Notify.class)
        .addCarried(541, HintMessage.Noted.class)
        .addCarried(542, HintMessage.Survey.class);
    schema
        .allowFromClients(
            WatchMessage.WatchRequest.class, watch -> RecordPermissions.read(watch.text()))
        .allowFromClients(HintMessage.Subscribe.class, WatchWireNumbers::subscribe)
        .allowFromClients(
            HintMessage.Survey.class, survey -> RecordPermissions.read(survey.prefix()));
    schema.allowFromAllClients(HintMessage.Noted.class);
  }

  /** Hints reveal keys, and a client takes no part in the tree. */
  private static Requirement subscribe(HintMessage.Subscribe request) {
    return Requirement.rule(
            "for its own watches",
            sender -> request.relay().isEmpty() && request.subscriber().isEmpty())
        .and(Requirement.role(READ))
        .and(Requirement.each(request.prefixes(), RecordPermissions::read));
  }
}
