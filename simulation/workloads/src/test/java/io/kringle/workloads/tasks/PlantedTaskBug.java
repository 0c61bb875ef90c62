package io.kringle.workloads.tasks;

import io.kringle.calls.messages.IdempotencyMessage;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import io.kringle.ring.World;
import io.kringle.sim.ForwardingCollections;
import io.kringle.sim.WorldFilter;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.QueueMessage;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Bugs that queues may have, as item collections that make a sound queue behave as if it had them.
 */
enum PlantedTaskBug {
  /** Tasks are handed out while their attempts are yet to be decided. */
  HANDED_OUT_TOO_EARLY {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
          if (!holds(codec, change, TaskItem.Claim.class)) {
            return super.change(collection, change, done);
          }
          Optional<Failure> refusal = super.change(collection, change, isDecided -> {});
          if (refusal.isEmpty()) {
            world.after(Duration.ZERO, () -> done.accept(true));
          }
          return refusal;
        }
      };
    }
  },

  /** The outcome of an attempt that was superseded is taken for that of the present one. */
  OUTCOME_WITHOUT_TOKEN {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        // The first result of each task. Faults alone rarely delay one until the next attempt.
        private final Map<String, TaskMessage.AttemptResult> first = new HashMap<>();

        @Override
        protected void pass(
            Receiver handler, Id collection, Message request, Consumer<Message> answer) {
          super.pass(
              handler,
              collection,
              request instanceof TaskMessage.ReportResults finish
                  ? ofPresentAttempts(finish)
                  : request,
              answer);
        }

        private TaskMessage ofPresentAttempts(TaskMessage.ReportResults finish) {
          return new TaskMessage.ReportResults(
              finish.queue(), finish.attempts().stream().map(this::ofPresentAttempt).toList());
        }

        private TaskMessage.AttemptResult ofPresentAttempt(TaskMessage.AttemptResult present) {
          TaskMessage.AttemptResult told = first.computeIfAbsent(present.id(), id -> present);
          return new TaskMessage.AttemptResult(
              told.id(),
              present.token(),
              told.reason(),
              told.result(),
              told.isReturned(),
              told.micros(),
              told.isFinal(),
              told.retryMillis(),
              told.isLost());
        }
      };
    }
  },

  /** A task that fails for good is not stored. */
  DEAD_TASK_DROPPED {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return omitting(collections, "[dg][0-9a-f]{29}");
    }
  },

  /** A task is done, but its result is not stored. */
  RESULT_DROPPED {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return omitting(collections, "o[0-9a-f]{29}");
    }
  },

  /** A new leader does not know what is being run, and hands it out at once. */
  ATTEMPTS_FORGOTTEN_IN_A_TAKEOVER {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new Forgetting(codec, collections, TaskItem.Claim.class);
    }
  },

  /** A new leader does not look for the tasks that wait already. */
  LINES_NOT_REBUILT {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new Forgetting(codec, collections, TaskItem.OpenTask.class);
    }
  },

  /** The search for tasks stops at the first one that is not due, though others lie behind it. */
  SCAN_STOPS_AT_THE_FIRST_FRESH_ONE {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public List<Item> items(Id collection, String after, int maxBytes) {
          return super.items(collection, after, maxBytes).stream()
              .takeWhile(item -> !isFresh(collection, item.key()))
              .toList();
        }

        private boolean isFresh(Id collection, String key) {
          return key.matches("t[0-3].{28}") && Long.parseLong(key, 10, 22, 16) > time(collection);
        }
      };
    }
  },

  /** A node that runs tasks is not heard, as if they kept it from saying that it lives. */
  BUSY_WORKER_NOT_HEARD {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        protected void pass(
            Receiver handler, Id collection, Message request, Consumer<Message> answer) {
          if (!(request instanceof TaskMessage.PollRequest take) || take.holding().isEmpty()) {
            super.pass(handler, collection, request, answer);
          }
        }
      };
    }
  },

  /** All tenants stand in one line. */
  TENANTS_IN_ONE_LINE {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return takingIn(collections, task -> with(task, "", task.delay(), task.retries()));
    }
  },

  /** Tasks for later are noticed two seconds after their time. */
  TIMERS_LATE {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return takingIn(
          collections,
          task ->
              with(
                  task,
                  task.tenant(),
                  task.delay() == 0 ? 0 : task.delay() + 2_000,
                  task.retries()));
    }
  },

  /** A task is retried by the policy of its queue, although it has its own. */
  TASK_POLICY_IGNORED {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return takingIn(
          collections, task -> with(task, task.tenant(), task.delay(), Optional.empty()));
    }
  },

  /** The retry policy of a queue is acknowledged, but not stored. */
  QUEUE_POLICY_IGNORED {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return altering(
          collections,
          request ->
              request instanceof QueueMessage.SetRetries set
                  ? new QueueMessage.SetRetries(set.queue(), Optional.empty())
                  : request);
    }
  },

  /** A task is retried after a failure that ruled out retries. */
  FINAL_FAILURE_RETRIED {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return reporting(collections, result -> with(result, false, result.retryMillis()));
    }
  },

  /** The retry policy applies although the handler has asked for a delay. */
  RETRY_AFTER_IGNORED {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return reporting(collections, result -> with(result, result.isFinal(), Optional.empty()));
    }
  },

  /** A page of items ends before one of a newer release. */
  UNKNOWN_ITEM_ENDS_A_SCAN {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public List<Item> items(Id collection, String after, int maxBytes) {
          return super.items(collection, after, maxBytes).stream()
              .takeWhile(item -> !item.key().equals(MixedVersionChecker.NEW_KEY))
              .toList();
        }
      };
    }
  },

  /** How often a task has failed is known in the memory of its leader alone. */
  ATTEMPTS_COUNTED_IN_MEMORY {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
          List<Item> puts = new ArrayList<>();
          for (Item put : change.puts()) {
            puts.add(
                codec.decode(put.value().array()) instanceof TaskItem.OpenTask task
                    ? new Item(
                        put.key(),
                        Bytes.of(
                            codec.encode(
                                task.failed(0, "nothing is known of it", task.history(), false))))
                    : put);
          }
          return super.change(collection, new Change(puts, change.removed()), done);
        }
      };
    }
  },

  /** An item is written with the fields that this release knows, and no others. */
  UNKNOWN_FIELDS_DROPPED {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
          return super.change(
              collection,
              new Change(change.puts().stream().map(this::known).toList(), change.removed()),
              done);
        }

        private Item known(Item put) {
          Object item =
              MixedVersionChecker.with(UnknownFields.NONE, codec.decode(put.value().array()));
          return new Item(put.key(), Bytes.of(codec.encode((Message) item)));
        }
      };
    }
  },

  /** A caller is told that its task is cancelled, and the task goes on. */
  CANCELLED_IN_WORDS_ONLY {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        protected void pass(
            Receiver handler, Id collection, Message request, Consumer<Message> answer) {
          if (request instanceof TaskMessage.CancelOrRetry) {
            answer.accept(new TaskMessage.Ack(true));
          } else {
            super.pass(handler, collection, request, answer);
          }
        }
      };
    }
  },

  /** A schedule goes on to its next time without the task for the last one. */
  TIME_WITHOUT_TASK {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        private final Set<String> missing = new HashSet<>();

        @Override
        public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
          for (Item put : change.puts()) {
            if (codec.decode(put.value().array()) instanceof TaskItem.ScheduleState schedule
                && !schedule.lastTask().isEmpty()) {
              missing.add(schedule.lastTask());
            }
          }
          List<Item> puts = change.puts().stream().filter(put -> !isMissing(put)).toList();
          return super.change(collection, new Change(puts, change.removed()), done);
        }

        // Includes the outcome: the leader may run the task from its memory.
        private boolean isMissing(Item put) {
          Message item = codec.decode(put.value().array());
          return (item instanceof TaskItem.OpenTask || item instanceof TaskItem.TaskOutcome)
              && missing.stream().anyMatch(put.key()::endsWith);
        }
      };
    }
  },

  /** A new leader begins each schedule from where it was defined. */
  TIMES_COUNTED_IN_MEMORY {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
          List<Item> puts =
              change.puts().stream()
                  .filter(put ->
                      !(codec.decode(put.value().array()) instanceof TaskItem.ScheduleState item)
                          || item.added() == 0)
                  .toList();
          return super.change(collection, new Change(puts, change.removed()), done);
        }
      };
    }
  },

  /**
   * That a request has begun, and what was answered, is known in the memory of the leader alone.
   */
  ANSWERS_KEPT_IN_MEMORY {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
          List<Item> puts =
              change.puts().stream()
                  .filter(put -> !(codec.decode(put.value().array()) instanceof IdempotencyMessage))
                  .toList();
          return super.change(collection, new Change(puts, change.removed()), done);
        }
      };
    }
  },

  /** The unique key of a task is free as soon as the task is done. */
  UNIQUE_KEY_FORGOTTEN {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
          List<String> removed = new ArrayList<>(change.removed());
          for (Item put : change.puts()) {
            if (codec.decode(put.value().array()) instanceof TaskItem.TaskOutcome ended) {
              ended.unique().ifPresent(removed::add);
            }
          }
          return super.change(collection, new Change(change.puts(), removed), done);
        }
      };
    }
  };

  abstract ItemCollections around(Codec codec, World world, ItemCollections collections);

  /** Every node of a run has the bug. */
  final WorldFilter filter(Codec codec) {
    return WorldFilter.ofCollections((world, collections) -> around(codec, world, collections));
  }

  private static ItemCollections altering(
      ItemCollections collections, UnaryOperator<Message> altered) {
    return new ForwardingCollections(collections) {
      @Override
      protected void pass(
          Receiver handler, Id collection, Message request, Consumer<Message> answer) {
        super.pass(handler, collection, altered.apply(request), answer);
      }
    };
  }

  /** Item collections at whose leader each new task is altered. */
  private static ItemCollections takingIn(
      ItemCollections collections, UnaryOperator<TaskMessage.NewTask> altered) {
    return altering(
        collections,
        request ->
            request instanceof TaskMessage.Enqueue each
                ? new TaskMessage.Enqueue(
                    each.queue(), each.generation(), each.tasks().stream().map(altered).toList())
                : request);
  }

  /** Item collections at whose leader each result is altered. */
  private static ItemCollections reporting(
      ItemCollections collections, UnaryOperator<TaskMessage.AttemptResult> altered) {
    return altering(
        collections,
        request ->
            request instanceof TaskMessage.ReportResults report
                ? new TaskMessage.ReportResults(
                    report.queue(), report.attempts().stream().map(altered).toList())
                : request);
  }

  private static TaskMessage.AttemptResult with(
      TaskMessage.AttemptResult result, boolean isFinal, Optional<Long> retryMillis) {
    return new TaskMessage.AttemptResult(
        result.id(),
        result.token(),
        result.reason(),
        result.result(),
        result.isReturned(),
        result.micros(),
        isFinal,
        retryMillis,
        result.isLost());
  }

  private static TaskMessage.NewTask with(
      TaskMessage.NewTask task, String tenant, long delay, Optional<QueueItem.Retries> retries) {
    return new TaskMessage.NewTask(
        task.body(),
        task.unique(),
        tenant,
        task.priority(),
        task.attempts(),
        delay,
        task.at(),
        task.expireAfter(),
        task.timeout(),
        task.lane(),
        retries,
        task.unknown());
  }

  /** Leaves out of each change the items whose keys match. */
  private static ItemCollections omitting(ItemCollections collections, String keys) {
    return new ForwardingCollections(collections) {
      @Override
      public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
        List<Item> puts = change.puts().stream().filter(item -> !item.key().matches(keys)).toList();
        return super.change(
            collection,
            new Change(puts, change.removed(), change.addsData(), change.token()),
            done);
      }
    };
  }

  private static boolean holds(Codec codec, ItemCollections.Change change, Class<?> type) {
    return change.puts().stream()
        .anyMatch(put -> type.isInstance(codec.decode(put.value().array())));
  }

  /** Lists only those items of a type which this node has put there itself. */
  private static final class Forgetting extends ForwardingCollections {
    private final Codec codec;
    private final Class<?> type;
    private final Set<String> own = new HashSet<>();

    Forgetting(Codec codec, ItemCollections collections, Class<?> type) {
      super(collections);
      this.codec = codec;
      this.type = type;
    }

    @Override
    public Optional<Failure> change(Id collection, Change change, Consumer<Boolean> done) {
      change.puts().forEach(put -> own.add(put.key()));
      return super.change(collection, change, done);
    }

    @Override
    public List<Item> items(Id collection, String after, int maxBytes) {
      return super.items(collection, after, maxBytes).stream()
          .filter(item ->
              own.contains(item.key()) || !type.isInstance(codec.decode(item.value().array())))
          .toList();
    }
  }
}
