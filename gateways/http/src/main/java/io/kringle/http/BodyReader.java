package io.kringle.http;

import io.kringle.http.Problem.Refusal;
import io.kringle.http.server.RequestBody;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the bodies of requests. There is a limit for each body, and a memory budget for all. */
final class BodyReader {
  /** The longest time that a client may take to send a body. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final int maxBytes;
  private final MemoryBudget budget;

  /**
   * A reader.
   *
   * @param maxBytes the size of the largest body
   * @param budget for all bodies that are being read or used
   */
  BodyReader(int maxBytes, MemoryBudget budget) {
    this.maxBytes = maxBytes;
    this.budget = budget;
  }

  /** A reader with another limit and the same budget. */
  BodyReader upTo(int otherMaxBytes) {
    return new BodyReader(otherMaxBytes, budget);
  }

  /**
   * Reads a body.
   *
   * @param use what to do with the body, which takes its part of the budget until that completes
   * @return what {@code use} returns; fails with a {@link Refusal}: 413 if the body turns out too
   *     large, 503 if the budget is spent, 400 if the client does not send it all
   * @throws Refusal 413 if the body is said to be too large, 415 if it is compressed
   */
  <T> CompletionStage<T> read(Request request, Function<byte[], CompletionStage<T>> use) {
    if (request.header("Content-Encoding").filter(how -> !how.equals("identity")).isPresent()) {
      throw new Refusal(415, "a body has no Content-Encoding, since it is stored as it comes");
    }
    return read(request.body(), use);
  }

  /** The same of a body alone. */
  <T> CompletionStage<T> read(RequestBody body, Function<byte[], CompletionStage<T>> use) {
    OptionalLong length = body.length();
    if (length.orElse(0) > maxBytes) {
      throw tooLarge();
    }
    Reading reading = new Reading(length);
    return body.read(reading)
        .handle((done, failure) -> reading.bytes(failure))
        .thenCompose(use)
        .whenComplete((done, failure) -> reading.release());
  }

  private Refusal tooLarge() {
    return new Refusal(413, "the body may have up to " + maxBytes + " bytes");
  }

  /** A body that is being read. What comes after the limit is thrown away. */
  private final class Reading implements RequestBody.Reader {
    /** A client that announces much and sends little takes no more memory than this. */
    private static final int FIRST_BYTES = 4 << 10;

    private final int expected;
    private byte[] bytes;
    private int read;
    private long reserved;
    private boolean isTooLarge;
    private boolean isOverBudget;

    Reading(OptionalLong length) {
      expected = (int) length.orElse(Integer.MAX_VALUE);
      bytes = new byte[Math.min(expected, FIRST_BYTES)];
    }

    @Override
    public void take(ByteBuf part) {
      int more = part.readableBytes();
      isTooLarge |= more > maxBytes - read;
      isOverBudget = isOverBudget || (!isTooLarge && !budget.reserve(more));
      if (isTooLarge || isOverBudget) {
        release();
        return;
      }
      reserved += more;
      if (read + more > bytes.length) {
        int twice = (int) Math.min(expected, 2L * bytes.length);
        bytes = Arrays.copyOf(bytes, Math.max(read + more, twice));
      }
      part.readBytes(bytes, read, more);
      read += more;
    }

    byte[] bytes(@Nullable Throwable failure) {
      if (isTooLarge) {
        throw tooLarge();
      }
      if (isOverBudget) {
        throw new Refusal(503, "too many bodies are being sent to this node; nothing was done");
      }
      if (failure != null) {
        throw new Refusal(400, "the body did not come to its end: " + cause(failure).getMessage());
      }
      byte[] all = read == bytes.length ? bytes : Arrays.copyOf(bytes, read);
      bytes = new byte[0];
      return all;
    }

    void release() {
      budget.release(reserved);
      reserved = 0;
      bytes = new byte[0];
    }
  }

  private static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
