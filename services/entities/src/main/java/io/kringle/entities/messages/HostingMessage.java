package io.kringle.entities.messages;

import io.kringle.EntityEffect;
import io.kringle.EntityType;
import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.common.access.Grant;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.Invoke;
import io.kringle.node.spi.Envelope;
import io.kringle.replication.TaskTerms;
import io.kringle.ring.Added;
import io.kringle.ring.Message;
import io.kringle.spi.MediaType;
import java.util.List;
import java.util.Optional;

/**
 * The messages between the owner of an entity and another node that hosts its type. The
 * constructors reject what no honest host sends.
 */
public sealed interface HostingMessage extends Message {
  private static void checkSize(String name, Optional<Bytes> value) {
    Ranges.atMost(name, EntityType.MAX_VALUE_BYTES, value.map(Bytes::size).orElse(0));
  }

  /** The options with which a host has registered a type. */
  record TypeOptions(boolean isDurable) implements HostingMessage {}

  /**
   * Asks a host to apply commands in order, each to the state that the previous one has left.
   *
   * @param state empty for the initial state
   */
  record Evaluate(EntityId entity, Optional<Bytes> state, List<Bytes> commands)
      implements HostingMessage {
    public Evaluate {
      commands = List.copyOf(commands);
    }

    /** Returns the approximate size. */
    public int bytes() {
      return entity.bytes()
          + state.map(Bytes::size).orElse(0)
          + commands.stream().mapToInt(Bytes::size).sum();
    }
  }

  /**
   * The response to {@link Evaluate}, with the results of its first commands.
   *
   * @param contentType the media type of the states
   */
  record Evaluated(List<Evaluation> results, Optional<String> contentType)
      implements HostingMessage {
    public Evaluated {
      results = List.copyOf(results);
      MediaType.check(contentType);
    }
  }

  /** The result of one command. */
  sealed interface Evaluation {
    /** Returns an upper bound of the encoded size. */
    int bytes();
  }

  /** The handler has failed. */
  record NoEffect(Failed failure) implements Evaluation {
    @Override
    public int bytes() {
      return EntityMetadata.ELEMENT_BYTES + failure.bytes();
    }
  }

  /**
   * The effect of a command.
   *
   * @param newState empty to keep or delete the state
   * @param payer the {@linkplain Grant#label label} of the token for which a member has run it
   */
  record Effect(
      Optional<Bytes> newState,
      boolean isDeleted,
      Handled response,
      List<Send> messages,
      List<TimerChange> timers,
      EffectHeaders headers,
      @Added Optional<String> payer)
      implements Evaluation {
    public Effect {
      payer.ifPresent(Grant::checkLabel);
      checkSize("the size of a state", newState);
      checkSize("the size of a reply", response.reply());
      messages = List.copyOf(messages);
      timers = List.copyOf(timers);
    }

    @Override
    public int bytes() {
      int bytes = EntityMetadata.ELEMENT_BYTES + newState.map(Bytes::size).orElse(0);
      bytes += 3 * payer.map(String::length).orElse(0);
      for (Send send : messages) {
        bytes += EntityMetadata.ELEMENT_BYTES + send.to().bytes() + send.command().size();
      }
      for (TimerChange timer : timers) {
        bytes += EntityMetadata.ELEMENT_BYTES + 3 * timer.name().length();
        bytes += timer.command().map(Bytes::size).orElse(0);
      }
      return bytes + response.bytes() + headers.messages().size() + headers.timers().size();
    }
  }

  /** The headers of all messages and of all timers of an effect, as envelopes without a payload. */
  record EffectHeaders(Bytes messages, Bytes timers) {
    public static final EffectHeaders NONE = new EffectHeaders(Bytes.EMPTY, Bytes.EMPTY);

    public EffectHeaders {
      Ranges.atMost(
          "the size of headers", Envelope.MAX_OVERHEAD, Math.max(messages.size(), timers.size()));
    }
  }

  /** A message to another entity, a queue or a topic. */
  record Send(Receiver to, Bytes command, @Added Optional<TaskTerms> terms) {
    public Send(Receiver to, Bytes command) {
      this(to, command, Optional.empty());
    }

    public Send {
      Ranges.atMost(
          "the size of a message", EntityType.MAX_VALUE_BYTES, Envelope.payloadSize(command));
    }
  }

  /** Starts a timer, or cancels it if there is no command. */
  record TimerChange(String name, long delayMillis, Optional<Bytes> command) {
    private static final long MAX_DELAY_MILLIS = EntityEffect.MAX_DELAY.plusSeconds(1).toMillis();

    public TimerChange {
      Names.check(name);
      Ranges.length("the name of a timer", name, EntityType.MAX_NAME_BYTES);
      Ranges.within("the delay of a timer", delayMillis, 0, MAX_DELAY_MILLIS);
      Ranges.atMost(
          "the size of a timer's command",
          EntityType.MAX_VALUE_BYTES,
          command.map(Envelope::payloadSize).orElse(0));
    }
  }

  /**
   * Passes a command to an actor. The response is that to {@link Invoke}.
   *
   * @param proxy identifies the owner's activation; an actor serves only one. Never 0
   */
  record InvokeActor(Invoke request, long proxy) implements HostingMessage {}

  /** Stops the actor of a proxy after the commands in its mailbox. */
  record StopActor(EntityId entity, long proxy) implements HostingMessage {}
}
