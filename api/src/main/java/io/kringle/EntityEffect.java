package io.kringle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The result of a command to a {@link DurableEntity}. All of it happens, or nothing. Immutable:
 * each method returns a copy.
 *
 * @param key the key of the entity
 * @param newState the state to store; empty to keep or delete it
 * @param isReplaced whether the new state drops the stored fields that its class does not declare
 * @param isDeleted whether the state and the running timers are deleted
 * @param response the reply to the caller
 * @param messages to other entities, in order
 * @param timers changes of timers, in order
 * @param tasks to enqueue, in order
 * @param publications messages to topics, in order
 * @param headers at first those of the command. Its messages, timers, tasks and publications carry
 *     them, and they count towards the size of each
 * @param <S> the state
 * @param <C> the commands
 * @param <R> the replies
 */
public record EntityEffect<S, C, R>(
    String key,
    Optional<S> newState,
    boolean isReplaced,
    boolean isDeleted,
    Optional<R> response,
    List<Message<?>> messages,
    List<Timer<C>> timers,
    List<Output<?>> tasks,
    List<Output<?>> publications,
    Headers headers) {
  /** The maximum delay of a timer. */
  public static final Duration MAX_DELAY = Duration.ofDays(3_650);

  /** The maximum number of messages, timers, tasks and publications together. */
  public static final int MAX_ITEMS = 10_000;

  /**
   * Copies the lists.
   *
   * @throws IllegalArgumentException if they have more than {@link #MAX_ITEMS}
   */
  public EntityEffect {
    if (messages.size() + timers.size() + tasks.size() + publications.size() > MAX_ITEMS) {
      throw new IllegalArgumentException(
          "an effect has more than " + MAX_ITEMS + " messages, timers, tasks and publications");
    }
    Objects.requireNonNull(headers, "the headers are null");
    messages = List.copyOf(messages);
    timers = List.copyOf(timers);
    tasks = List.copyOf(tasks);
    publications = List.copyOf(publications);
  }

  /**
   * A command to another durable entity.
   *
   * @param <T> its commands
   */
  public record Message<T>(EntityType<T, ?> type, String key, T command) {
    /** Validates the arguments. */
    public Message {
      Objects.requireNonNull(type, "the type is null");
      EntityType.checkKey(key);
      Objects.requireNonNull(command, "the command is null");
    }
  }

  /**
   * Starts a timer, or cancels it if there is no command.
   *
   * @param <C> the commands
   */
  public record Timer<C>(String name, Duration delay, Optional<C> command) {
    /** Validates the arguments. */
    public Timer {
      EntityType.check("the name of a timer", name, EntityType.MAX_NAME_BYTES);
      if (delay.compareTo(MAX_DELAY) > 0) {
        throw new IllegalArgumentException("the delay of a timer exceeds 3650 days: " + delay);
      }
    }
  }

  /**
   * A task for a queue, or a message for a topic.
   *
   * @param name of the queue or topic
   * @param <T> the declared type of the value
   */
  public record Output<T>(String name, Class<T> type, T value, TaskOptions options) {
    /** Creates an output with the default options, which is all that a publication has. */
    public Output(String name, Class<T> type, T value) {
      this(name, type, value, TaskOptions.DEFAULT);
    }

    /** Validates the arguments. */
    public Output {
      EntityType.check("the name of a queue or topic", name, Names.MAX_BYTES);
      Objects.requireNonNull(type, "the type is null");
      Objects.requireNonNull(value, "the value is null");
      Objects.requireNonNull(options, "the options are null");
    }
  }

  /** Returns the effect that does nothing. Pass it to a handler to test that without a node. */
  public static <S, C, R> EntityEffect<S, C, R> none(String key) {
    return new EntityEffect<>(
        key,
        Optional.empty(),
        false,
        false,
        Optional.empty(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        Headers.NONE);
  }

  /**
   * Stores a new state of at most {@link EntityType#MAX_VALUE_BYTES}. The entity's record keeps the
   * JSON fields that the state's class does not declare, unless this effect has deleted it.
   */
  public EntityEffect<S, C, R> persist(S state) {
    return store(state, isReplaced || isDeleted);
  }

  /** Like {@link #persist}, but drops the stored fields that the state's class does not declare. */
  public EntityEffect<S, C, R> replace(S state) {
    return store(state, true);
  }

  private EntityEffect<S, C, R> store(S state, boolean whole) {
    Objects.requireNonNull(state, "the state is null");
    return new EntityEffect<>(
        key,
        Optional.of(state),
        whole,
        false,
        response,
        messages,
        timers,
        tasks,
        publications,
        headers);
  }

  /**
   * Deletes the state, so that the next command gets the initial one, and cancels all timers except
   * those that this effect starts. Messages that were sent are still delivered.
   */
  public EntityEffect<S, C, R> delete() {
    return new EntityEffect<>(
        key,
        Optional.empty(),
        false,
        true,
        response,
        messages,
        timers,
        tasks,
        publications,
        headers);
  }

  /** Replies to an {@link EntityRef#ask}. Without one, the reply is dropped. */
  public EntityEffect<S, C, R> reply(R reply) {
    Objects.requireNonNull(reply, "the reply is null");
    return new EntityEffect<>(
        key,
        newState,
        isReplaced,
        isDeleted,
        Optional.of(reply),
        messages,
        timers,
        tasks,
        publications,
        headers);
  }

  /**
   * Sends a command to a durable entity, which handles it exactly once, and after this entity's
   * earlier messages to it.
   *
   * @throws IllegalArgumentException if the key is invalid
   */
  public <T> EntityEffect<S, C, R> send(EntityType<T, ?> type, String to, T command) {
    List<Message<?>> more = new ArrayList<>(messages);
    more.add(new Message<>(type, to, command));
    return new EntityEffect<>(
        key, newState, isReplaced, isDeleted, response, more, timers, tasks, publications, headers);
  }

  /**
   * Sends a command to this entity after a delay, and replaces any timer of that name. The delay
   * counts from the return of the handler. A timer is never early, and no later command overtakes
   * one that is due, unless its handler fails.
   *
   * @param name 1 to {@link EntityType#MAX_NAME_BYTES} bytes of UTF-8
   * @param delay at most {@link #MAX_DELAY}; a negative one counts as zero
   * @throws IllegalArgumentException if the name or the delay is invalid
   */
  public EntityEffect<S, C, R> startTimer(String name, Duration delay, C command) {
    Objects.requireNonNull(command, "the command is null");
    return with(new Timer<>(name, delay, Optional.of(command)));
  }

  /** Cancels a timer, if it is running. */
  public EntityEffect<S, C, R> cancelTimer(String name) {
    return with(new Timer<>(name, Duration.ZERO, Optional.empty()));
  }

  /**
   * Enqueues a task with the {@linkplain TaskOptions#DEFAULT default options}, after this entity's
   * earlier tasks for that queue. A client host needs the role {@code publish} for the queue.
   *
   * @param type as for {@link KringleTasks#queue}
   * @throws IllegalArgumentException if the name is invalid
   */
  public <T> EntityEffect<S, C, R> enqueue(String queue, Class<T> type, T task) {
    return enqueue(queue, type, task, TaskOptions.DEFAULT);
  }

  /** Enqueues a task with options. Its delay counts from when the queue takes it. */
  public <T> EntityEffect<S, C, R> enqueue(
      String queue, Class<T> type, T task, TaskOptions options) {
    List<Output<?>> more = new ArrayList<>(tasks);
    more.add(new Output<>(queue, type, task, options));
    return new EntityEffect<>(
        key,
        newState,
        isReplaced,
        isDeleted,
        response,
        messages,
        timers,
        more,
        publications,
        headers);
  }

  /**
   * Publishes a message, after this entity's earlier messages to that topic. Its {@linkplain
   * Headers#orderingKey ordering key} is the entity's key, unless the {@link #headers} have
   * another. A client host needs the role {@code publish} for the topic.
   *
   * @param type as for {@link KringleTopics#topic}
   * @throws IllegalArgumentException if the name is invalid
   */
  public <T> EntityEffect<S, C, R> publish(String topic, Class<T> type, T message) {
    List<Output<?>> more = new ArrayList<>(publications);
    more.add(new Output<>(topic, type, message));
    return new EntityEffect<>(
        key, newState, isReplaced, isDeleted, response, messages, timers, tasks, more, headers);
  }

  /**
   * Replaces the headers of all messages, timers, tasks and publications of this effect. A timer
   * starts a {@linkplain Headers#inNewTrace new trace}.
   */
  public EntityEffect<S, C, R> withHeaders(Headers newHeaders) {
    return new EntityEffect<>(
        key,
        newState,
        isReplaced,
        isDeleted,
        response,
        messages,
        timers,
        tasks,
        publications,
        newHeaders);
  }

  private EntityEffect<S, C, R> with(Timer<C> timer) {
    List<Timer<C>> more = new ArrayList<>(timers);
    more.add(timer);
    return new EntityEffect<>(
        key,
        newState,
        isReplaced,
        isDeleted,
        response,
        messages,
        more,
        tasks,
        publications,
        headers);
  }
}
