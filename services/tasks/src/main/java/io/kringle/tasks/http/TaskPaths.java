package io.kringle.tasks.http;

/** The URL paths of the HTTP API of queues, tasks and schedules, which the CLI uses too. */
public final class TaskPaths {
  public static final String QUEUES = "/v1/queues";
  public static final String QUEUE = QUEUES + "/{queue:NAME}";
  public static final String PAUSE = QUEUE + "/pause";
  public static final String LIMITS = QUEUE + "/limits";
  public static final String RETRY_POLICY = QUEUE + "/retry-policy";
  public static final String PURGE = QUEUE + "/purge";
  public static final String WORK = QUEUE + "/work";
  public static final String TASKS = QUEUE + "/tasks";
  public static final String BATCH = TASKS + ":batch";
  public static final String TASK = TASKS + "/{task}";
  public static final String RETRY = TASK + "/retry";
  public static final String DEAD_TASKS = QUEUE + "/dead";
  public static final String DEAD_TASK = DEAD_TASKS + "/{task}";
  public static final String RETRY_DEAD = DEAD_TASKS + ":retry";
  public static final String ALL_SCHEDULES = "/v1/schedules";
  public static final String SCHEDULES = QUEUE + "/schedules";
  public static final String SCHEDULE = SCHEDULES + "/{schedule}";
  public static final String SCHEDULE_PAUSE = SCHEDULE + "/pause";

  private TaskPaths() {}
}
