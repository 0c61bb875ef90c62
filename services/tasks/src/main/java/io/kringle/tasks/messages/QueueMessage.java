package io.kringle.tasks.messages;

import io.kringle.Names;
import io.kringle.common.Ranges;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.messages.TaskMessage.Ack;
import io.kringle.tasks.messages.TaskMessage.OfQueue;
import java.util.List;
import java.util.Optional;

/** The requests that create, configure, inspect and empty a queue, and their responses. */
public sealed interface QueueMessage extends Message {

  /**
   * Asks the first partition to create the queue. Answered by its layout, which is that of the
   * existing queue if there is one.
   */
  record CreateQueue(String queue, int partitions)
      implements QueueMessage, LeaderRequest<QueueItem.Layout>, OfQueue {
    public CreateQueue {
      Names.check(queue);
      QueueItem.Layout.checkPartitions(partitions);
    }
  }

  /** Asks the first partition for the layout of the queue. */
  record GetLayout(String queue) implements QueueMessage, LeaderRequest<QueueItem.Layout>, OfQueue {
    public GetLayout {
      Names.check(queue);
    }
  }

  /** Requests the {@link JobStatus} of a partition, and waits a while for the job to end. */
  record GetJob(String queue) implements QueueMessage, LeaderRequest<JobStatus>, OfQueue {
    public GetJob {
      Names.check(queue);
    }
  }

  /**
   * Starts a bulk job. Answered by {@link JobStatus}, which shows whether it has started.
   *
   * @param after the number of the latest job; the request is ignored if there is a later one
   * @param id by which the caller recognizes its job
   */
  record StartJob(String queue, long after, long id, BulkAction action)
      implements QueueMessage, LeaderRequest<JobStatus>, OfQueue {
    public StartJob {
      Names.check(queue);
      Ranges.number("after", after);
    }
  }

  /**
   * The latest bulk job of a partition.
   *
   * @param exists whether the partition belongs to a queue
   * @param stalled why the job makes no progress; empty if it does
   */
  record JobStatus(QueueItem.Job job, boolean exists, Optional<String> stalled)
      implements QueueMessage {}

  /**
   * Sent by the first partition to the others until {@link Ack} says that they are deleted.
   *
   * @param generation of the layout after the deletion
   */
  record DeletePartition(String queue, long generation)
      implements QueueMessage, LeaderRequest<Ack>, OfQueue {
    public DeletePartition {
      Names.check(queue);
      Ranges.number("generation", generation);
    }
  }

  /** Requests the {@link TaskCounts} of a partition. */
  record CountTasks(String queue) implements QueueMessage, LeaderRequest<TaskCounts>, OfQueue {
    public CountTasks {
      Names.check(queue);
    }
  }

  /**
   * The statistics of a partition.
   *
   * @param open the number of tasks without an outcome, including running tasks
   * @param nodes the nodes that have workers
   * @param oldest the milliseconds for which the oldest waiting task has been due
   * @param isLimited whether the limits keep tasks from starting
   * @param partitions the queue's number of partitions; 1 from all but the first partition
   */
  record TaskCounts(
      long open,
      long running,
      long dead,
      List<Id> nodes,
      long oldest,
      boolean isPaused,
      Optional<QueueItem.Limits> limits,
      boolean isLimited,
      int partitions,
      Optional<QueueItem.Retries> retries)
      implements QueueMessage {
    public TaskCounts {
      nodes = List.copyOf(nodes);
    }
  }

  /** Pauses or resumes a partition. */
  record SetPaused(String queue, boolean isPaused)
      implements QueueMessage, LeaderRequest<Ack>, OfQueue {
    public SetPaused {
      Names.check(queue);
    }
  }

  /** Sets or removes the limits of a partition. */
  record SetLimits(String queue, Optional<QueueItem.Limits> limits)
      implements QueueMessage, LeaderRequest<Ack>, OfQueue {
    public SetLimits {
      Names.check(queue);
    }
  }

  /** Sets or removes the retry policy of a partition. */
  record SetRetries(String queue, Optional<QueueItem.Retries> retries)
      implements QueueMessage, LeaderRequest<Ack>, OfQueue {
    public SetRetries {
      Names.check(queue);
    }
  }
}
