package io.kringle.http.route;

import io.kringle.common.access.Grant;
import io.kringle.http.server.RequestBody;
import io.kringle.http.server.Response;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads request bodies within a memory budget that all requests share. */
public final class BodyReader {
  /** The maximum time that a client may take to send a body. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final SharedLimit budget;

  /** Creates a reader with a budget in bytes. */
  public BodyReader(long budget) {
    this.budget =
        new SharedLimit(
            budget,
            "memory for request bodies",
            "too many request bodies are in memory; retry later");
  }

  /**
   * Reads a body.
   *
   * @param use processes the body, which counts against the budget until the returned stage
   *     completes
   * @return the result of {@code use}; fails with 413 if the body is too large, 503 if the budget
   *     or the caller's share of it is exhausted, and 400 if the body is incomplete
   * @throws ProblemException 413 if the declared length is too large
   */
  public <T> CompletionStage<T> read(
      Grant caller, RequestBody body, int maxBytes, Function<byte[], CompletionStage<T>> use) {
    OptionalLong length = body.length();
    if (length.orElse(0) > maxBytes) {
      throw tooLarge(maxBytes);
    }
    Reading reading = new Reading(caller, length, maxBytes);
    return body.read(reading)
        .handle((done, failure) -> reading.bytes(failure))
        .thenCompose(use)
        .whenComplete((done, failure) -> reading.release());
  }

  /**
   * Runs an operation that makes a body larger, and counts those bytes until it has completed.
   *
   * @throws ProblemException 503 if the budget or the caller's share of it is exhausted
   */
  public CompletionStage<Response> expand(
      Grant caller, long bytes, Supplier<CompletionStage<Response>> operation) {
    if (bytes == 0) {
      return operation.get();
    }
    budget
        .take(caller, bytes)
        .ifPresent(denial -> {
          throw new ProblemException(503, denial);
        });
    return Responses.catching(operation)
        .whenComplete((done, failure) -> budget.release(caller, bytes));
  }

  private static ProblemException tooLarge(int maxBytes) {
    return new ProblemException(413, "the body exceeds the maximum of " + maxBytes + " bytes");
  }

  /** Accumulates a body. Discards all of it once it exceeds a limit. */
  private final class Reading implements RequestBody.Reader {
    /** The initial buffer size: a client may declare a large body and send little. */
    private static final int FIRST_BYTES = 4 << 10;

    private final Grant caller;
    private final int expected;
    private final int maxBytes;
    private byte[] bytes;
    private int read;
    private long reserved;
    private boolean isTooLarge;
    private Optional<String> denial = Optional.empty();

    Reading(Grant caller, OptionalLong length, int maxBytes) {
      this.caller = caller;
      this.maxBytes = maxBytes;
      expected = (int) length.orElse(Integer.MAX_VALUE);
      bytes = new byte[Math.min(expected, FIRST_BYTES)];
    }

    @Override
    public void take(ByteBuf part) {
      int more = part.readableBytes();
      isTooLarge |= more > maxBytes - read;
      if (!isTooLarge && denial.isEmpty() && more > 0) {
        denial = budget.take(caller, more);
      }
      if (isTooLarge || denial.isPresent()) {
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
        throw tooLarge(maxBytes);
      }
      if (denial.isPresent()) {
        throw new ProblemException(503, denial.get());
      }
      if (failure != null) {
        throw new ProblemException(
            400, "incomplete body: " + ProblemException.unwrap(failure).getMessage());
      }
      byte[] all = read == bytes.length ? bytes : Arrays.copyOf(bytes, read);
      bytes = new byte[0];
      return all;
    }

    void release() {
      budget.release(caller, reserved);
      reserved = 0;
      bytes = new byte[0];
    }
  }
}
