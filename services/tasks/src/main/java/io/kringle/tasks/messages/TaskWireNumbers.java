package io.kringle.tasks.messages;

import io.kringle.ring.Schema;

/** Assigns the type ids of task queues' messages and stored items: 350 to 389, and 400 to 449. */
public final class TaskWireNumbers {
  private TaskWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .addCarried(350, TaskMessage.Enqueue.class)
        .addCarried(351, TaskMessage.Enqueued.class)
        .addCarried(352, TaskMessage.PollRequest.class)
        .addCarried(353, TaskMessage.PollResponse.class)
        .addCarried(354, TaskMessage.ReportResults.class)
        .addCarried(355, TaskMessage.ResultsAck.class)
        .addCarried(356, TaskMessage.FindTask.class)
        .addCarried(357, TaskMessage.FindTaskResponse.class)
        .addCarried(358, TaskMessage.CancelOrRetry.class)
        .addCarried(359, TaskMessage.Ack.class)
        .add(361, TaskMessage.NewTask.class)
        .add(362, TaskMessage.Accepted.class)
        .add(363, TaskMessage.Assignment.class)
        .add(364, TaskMessage.AttemptResult.class)
        .add(365, TaskMessage.TaskInfo.class)
        .add(366, TaskMessage.ScheduleInfo.class)
        .addCarried(370, TaskItem.OpenTask.class)
        .addCarried(371, TaskItem.Claim.class)
        .addCarried(372, TaskItem.TaskOutcome.class)
        .addCarried(373, TaskItem.DeadMarker.class)
        .addCarried(374, TaskItem.Pointer.class)
        .addCarried(376, TaskItem.Output.class)
        .addCarried(377, TaskItem.Metadata.class)
        .addCarried(378, TaskItem.ScheduleState.class)
        .addCarried(379, TaskItem.Lane.class)
        .addCarried(380, TaskMessage.CountTasks.class)
        .addCarried(381, TaskMessage.TaskCounts.class)
        .addCarried(382, TaskMessage.SetPaused.class)
        .addCarried(383, TaskMessage.PutSchedule.class)
        .addCarried(384, TaskMessage.FindSchedule.class)
        .addCarried(385, TaskMessage.SchedulePage.class)
        .addCarried(386, TaskMessage.UpdateSchedule.class)
        .addCarried(387, TaskMessage.ListTasks.class)
        .addCarried(388, TaskMessage.TaskPage.class)
        .addCarried(400, TaskMessage.SetLimits.class)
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
        .addCarried(415, TaskItem.Job.class)
        .addCarried(416, TaskItem.Retries.class)
        .addCarried(417, TaskMessage.SetRetries.class)
        .addCarried(418, TaskItem.ScheduleBody.class);
    schema
        .allowFromClients(
            TaskMessage.Enqueue.class,
            TaskMessage.ReportResults.class,
            TaskMessage.FindTask.class,
            TaskMessage.CancelOrRetry.class,
            TaskMessage.CountTasks.class,
            TaskMessage.SetPaused.class,
            TaskMessage.PutSchedule.class,
            TaskMessage.FindSchedule.class,
            TaskMessage.UpdateSchedule.class,
            TaskMessage.ListTasks.class,
            TaskMessage.SetLimits.class,
            TaskMessage.CreateQueue.class,
            TaskMessage.GetLayout.class,
            TaskMessage.ListSchedules.class,
            TaskMessage.RemoveDead.class,
            TaskMessage.GetJob.class,
            TaskMessage.StartJob.class,
            TaskMessage.SetRetries.class)
        .allowFromClientsIf(
            TaskMessage.PollRequest.class, (client, poll) -> poll.node().equals(client.id()));
  }
}
