package io.kringle.pubsub.http;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.kringle.Headers;
import io.kringle.TopicMessage;
import io.kringle.http.model.EndedJson;
import io.kringle.http.model.JsonBytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The JSON documents of topics and broadcasts. */
public final class TopicJson {
  private TopicJson() {}

  /** The data of the first event of a stream; {@code answers} is the path for acknowledgements. */
  public record Subscribed(
      Optional<Long> after, Optional<String> group, Optional<String> answers) {}

  /**
   * The data of a {@code missed} event: the count and the first of the messages no longer retained.
   */
  public record Missed(long missed, long from) {}

  /**
   * The data of the event {@code ended}; it has the fields of {@link Missed} if a gap has ended the
   * stream.
   */
  public record Ended(@JsonUnwrapped EndedJson ended, Optional<Long> missed, Optional<Long> from) {}

  /** The data of a {@code position} event, which is there for its id. */
  public record Position() {}

  /** The request of a batch of messages. */
  public record Batch(@JsonProperty(required = true) List<NewMessage> messages) {}

  /**
   * A message of a batch; its {@code key} is as the header {@code Idempotency-Key} of a single one.
   */
  public record NewMessage(Optional<String> value, Optional<String> base64, Optional<String> key) {}

  /** The response to a batch, in the order of its messages. */
  public record Results(List<Result> results) {}

  /** The result of a message; {@code type} and {@code detail} describe a failure. */
  public record Result(
      int status, Optional<Long> sequence, Optional<String> type, Optional<String> detail) {}

  /** The reply of an event stream that accepts an anycast. */
  public record Accepted(String acceptedBy, long subscriber) {}

  /** An {@code offer} event: an anycast to accept or decline. */
  public record Offer(Headers headers, @JsonUnwrapped JsonBytes content) {}

  /** A page of dead letters, with the name of the topic that stores them. */
  public record DeadLetterPage(String topic, List<DeadLetter> messages) {}

  /** A dead letter; it has no {@code failure} if it was published to its topic directly. */
  public record DeadLetter(
      long message,
      Instant time,
      Headers headers,
      Optional<TopicMessage.DeadLetter> failure,
      @JsonUnwrapped JsonBytes content) {}

  /** The response to republishing a dead letter. */
  public record Republished(long sequence) {}

  /** The response to a flood. */
  public record Flooded(int neighbours) {}
}
