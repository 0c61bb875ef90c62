package io.kringle.contract;

import io.kringle.Kringle;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** A ring, and the processes of an application that take work from it. */
interface Stage extends AutoCloseable {
  /** Where a handler runs. */
  enum Place {
    MEMBER,
    CLIENT,
    HTTP
  }

  /** What a handler does with a job. */
  enum Action {
    SUCCEED,
    FAIL,
    FAIL_FOR_GOOD,
    HANG
  }

  /** A process with a handler. */
  interface App {
    void kill();

    void freeze();

    /** Stops gracefully, although its handler hangs. */
    void stop();

    /** Whether the handler has learned that a job was cancelled. */
    boolean knowsOfCancellation();
  }

  /** Starts a process, whose handler tells {@code script} of each job that it begins. */
  App start(WorkKind kind, Limits limits, Function<String, Action> script);

  /** Returns a member that runs no handler. */
  Kringle caller();

  /** Returns what the members report, other than problems. */
  List<String> findings();

  Duration now();

  void await(BooleanSupplier condition);

  @Override
  void close();
}
