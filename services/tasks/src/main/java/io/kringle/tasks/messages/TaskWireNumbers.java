package io.kringle.tasks.messages;

import io.kringle.ring.Schema;

/** Assigns the type ids of task queues' messages and stored items: 350 to 389, and 400 to 449. */
public final class TaskWireNumbers {
  private TaskWireNumbers() {}

  public static void register(Schema schema) {
    schema.add(455, TaskItem.History.class);
    schema
        .addCarried(350, TaskMessage.Enqueue.class)
        .addCarried(351, TaskMessage.Enqueued.class)
        .addCarried(352, TaskMessage.PollRequest.class)
        .addCarried(353, TaskMessage.PollResponse.class)
        .addCarried(354, TaskMessage.ReportResults.class)
        .addCarried(356, TaskMessage.FindTask.class)
        .addCarried(358, TaskMessage.CancelOrRetry.class)
        .addCarried(359, TaskMessage.Ack.class)
        .add(361, TaskMessage.NewTask.class)
        .add(362, TaskMessage.Accepted.class)
        .add(363, TaskMessage.Assignment.class)
        .add(364, TaskMessage.AttemptResult.class)
        .add(365, TaskMessage.TaskInfo.class)
        .add(366, ScheduleMessage.ScheduleInfo.class)
        .addCarried(370, TaskItem.OpenTask.class)
        .addCarried(371, TaskItem.Claim.class)
        .addCarried(372, TaskItem.TaskOutcome.class)
        .addCarried(373, TaskItem.DeadMarker.class)
        .addCarried(374, TaskItem.Pointer.class)
        .addCarried(376, TaskItem.Output.class)
        .addCarried(377, QueueItem.Metadata.class)
        .addCarried(378, TaskItem.ScheduleState.class)
        .addCarried(379, TaskItem.Lane.class)
        .addCarried(380, QueueMessage.CountTasks.class)
        .addCarried(381, QueueMessage.TaskCounts.class)
        .addCarried(382, QueueMessage.SetPaused.class)
        .addCarried(383, ScheduleMessage.PutSchedule.class)
        .addCarried(384, ScheduleMessage.FindSchedule.class)
        .addCarried(385, ScheduleMessage.SchedulePage.class)
        .addCarried(386, ScheduleMessage.UpdateSchedule.class)
        .addCarried(387, TaskMessage.ListTasks.class)
        .addCarried(388, TaskMessage.TaskPage.class)
        .addCarried(400, QueueMessage.SetLimits.class)
        .addCarried(401, QueueMessage.CreateQueue.class)
        .addCarried(402, QueueMessage.GetLayout.class)
        .addCarried(403, QueueItem.Limits.class)
        .addCarried(405, QueueItem.Layout.class)
        .addCarried(406, QueueItem.StartLog.class)
        .add(407, QueueItem.Starts.class)
        .addCarried(408, TaskMessage.StaleLayout.class)
        .addCarried(409, ScheduleMessage.ListSchedules.class)
        .addCarried(410, TaskMessage.RemoveDead.class)
        .addCarried(411, QueueMessage.GetJob.class)
        .addCarried(412, QueueMessage.StartJob.class)
        .addCarried(413, QueueMessage.JobStatus.class)
        .addCarried(414, QueueMessage.DeletePartition.class)
        .addCarried(415, QueueItem.Job.class)
        .addCarried(416, QueueItem.Retries.class)
        .addCarried(417, QueueMessage.SetRetries.class)
        .addCarried(418, TaskItem.ScheduleBody.class)
        .addCarried(419, TaskItem.KeyExpiry.class)
        .addCarried(420, TaskItem.SenderCursor.class)
        .add(421, TaskMessage.KeyInBatch.class)
        .addCarried(422, TaskItem.EnqueueReceipt.class);
  }
}
