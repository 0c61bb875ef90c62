package io.kringle.pubsub.http;

import io.kringle.SubscribeOptions;
import io.kringle.http.route.ProblemException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A position in a topic as the id of an event: {@code 17}, or {@code 17@2} after epoch 0. */
record EventId(long sequence, int epoch) {
  private static final Pattern TEXT = Pattern.compile("([0-9]{1,19})(?:@([0-9]{1,10}))?");

  static EventId parse(String text) {
    Matcher parts = TEXT.matcher(text);
    try {
      if (parts.matches()) {
        var position = new SubscribeOptions.Start.Resume(Long.parseLong(parts.group(1)));
        int epoch = parts.group(2) == null ? 0 : Integer.parseInt(parts.group(2));
        return new EventId(position.sequence(), epoch);
      }
    } catch (IllegalArgumentException outOfRange) {
      throw invalid();
    }
    throw invalid();
  }

  private static ProblemException invalid() {
    return ProblemException.named(
        400,
        "invalid-resume-id",
        "cannot resume from this Last-Event-ID: it is not the number of a message");
  }

  String text() {
    return epoch == 0 ? Long.toString(sequence) : sequence + "@" + epoch;
  }
}
