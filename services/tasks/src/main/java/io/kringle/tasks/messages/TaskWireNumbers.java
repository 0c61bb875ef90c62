package io.kringle.tasks.messages;

import io.kringle.ring.Schema;

/** The numbers of this layer: 350 to 389, and 400 to 449. */
public final class TaskWireNumbers {
  private TaskWireNumbers() {}

  /** Registers them all. */
  public static void register(Schema schema) {
    schema
        .addCarried(350, TaskMessage.Enqueue.class)
        .addCarried(351, TaskMessage.Enqueued.class)
        .addCarried(352, TaskMessage.Take.class)
        .addCarried(353, TaskMessage.Taken.class)
        .addCarried(354, TaskMessage.Finish.class)
        .addCarried(355, TaskMessage.FinishNoted.class)
        .addCarried(356, TaskMessage.Find.class)
        .addCarried(357, TaskMessage.Found.class)
        .addCarried(358, TaskMessage.Manage.class)
        .addCarried(359, TaskMessage.Managed.class)
        .addCarried(360, TaskMessage.NotNow.class)
        .add(361, TaskMessage.NewTask.class)
        .add(362, TaskMessage.Accepted.class)
        .add(363, TaskMessage.Handed.class)
        .add(364, TaskMessage.Finished.class)
        .add(365, TaskMessage.Described.class)
        .add(366, TaskMessage.KnownSchedule.class)
        .addCarried(370, TaskItem.Waiting.class)
        .addCarried(371, TaskItem.Claim.class)
        .addCarried(372, TaskItem.Ended.class)
        .addCarried(373, TaskItem.Dead.class)
        .addCarried(374, TaskItem.Pointer.class)
        .addCarried(375, TaskItem.Session.class)
        .addCarried(376, TaskItem.Output.class)
        .addCarried(377, TaskItem.Tally.class)
        .addCarried(378, TaskItem.Recurring.class)
        .addCarried(379, TaskItem.Lane.class)
        .addCarried(380, TaskMessage.CountTasks.class)
        .addCarried(381, TaskMessage.TaskCounts.class)
        .addCarried(382, TaskMessage.Pause.class)
        .addCarried(383, TaskMessage.PutSchedule.class)
        .addCarried(384, TaskMessage.FindSchedule.class)
        .addCarried(385, TaskMessage.Schedules.class)
        .addCarried(386, TaskMessage.ManageSchedule.class)
        .addCarried(387, TaskMessage.ListTasks.class)
        .addCarried(388, TaskMessage.Listed.class)
        .addCarried(400, TaskMessage.Limit.class)
        .addCarried(401, TaskMessage.CreateQueue.class)
        .addCarried(402, TaskMessage.GetLayout.class)
        .addCarried(403, TaskItem.Limits.class)
        .addCarried(404, TaskMessage.CurrentLayout.class)
        .addCarried(405, TaskItem.Layout.class)
        .addCarried(406, TaskItem.StartLog.class)
        .add(407, TaskItem.Starts.class)
        .addCarried(408, TaskMessage.StaleLayout.class)
        .addCarried(409, TaskMessage.ListSchedules.class)
        .addCarried(410, TaskMessage.RemoveDead.class)
        .addCarried(411, TaskMessage.GetJob.class)
        .addCarried(412, TaskMessage.StartJob.class)
        .addCarried(413, TaskMessage.JobStatus.class)
        .addCarried(414, TaskMessage.DeletePartition.class)
        .addCarried(415, TaskItem.Job.class);
  }
}
