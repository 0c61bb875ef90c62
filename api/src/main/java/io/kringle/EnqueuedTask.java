package io.kringle;

/**
 * Identifies a task that was just enqueued. A majority of the queue's replicas has stored the task.
 *
 * @param id the id of the task in its queue, which is the same for all attempts
 * @param isNew false if the queue already had a task with the same unique key; {@code id} then
 *     refers to the existing task
 */
public record EnqueuedTask(String id, boolean isNew) {}
