io.kringle.tasks.runtime.TasksFeature
