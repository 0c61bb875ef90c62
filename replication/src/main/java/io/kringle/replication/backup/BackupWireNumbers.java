package io.kringle.replication.backup;

import io.kringle.ring.Schema;

/** Assigns the numbers that identify the messages of backups on the wire. */
public final class BackupWireNumbers {
  private BackupWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .addCarried(180, BackupMessage.CreateEmpty.class)
        .addCarried(322, SetAsideReplica.class)
        .addCarried(324, BackupMessage.Declined.class)
        .add(330, BackupMessage.Row.class)
        .add(331, BackupMessage.Bookmark.class)
        .addCarried(332, BackupMessage.Content.class)
        .addCarried(333, BackupMessage.ReadPage.class)
        .addCarried(334, BackupMessage.PageReply.class)
        .addCarried(335, BackupMessage.SnapshotLost.class)
        .addCarried(336, BackupMessage.TakeStep.class)
        .addCarried(337, BackupMessage.StepTaken.class)
        .addCarried(338, BackupMessage.WriteRows.class)
        .addCarried(339, BackupMessage.RowsWritten.class)
        .addCarried(515, CutMessage.CutRequired.class)
        .addCarried(516, CutMessage.Pause.class)
        .addCarried(517, CutMessage.Paused.class)
        .addCarried(518, CutMessage.TakeSnapshot.class)
        .addCarried(519, CutMessage.Held.class)
        .addCarried(520, CutMessage.ReadDecision.class)
        .addCarried(521, CutMessage.Decision.class)
        .addCarried(522, CutMessage.Renew.class)
        .addCarried(523, CutMessage.Renewed.class)
        .add(524, CutMessage.Section.class)
        .addCarried(525, CutMessage.Cursor.class);
  }
}
