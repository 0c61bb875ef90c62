package io.kringle.routing;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Message;

/** Lets a message handler reply to one request. Only the first call has an effect. */
public interface Responder {

  void reply(Message message);

  void fail(Failure failure);

  default void fail(Failure.Kind kind, String message) {
    fail(Failure.of(kind, message));
  }

  /** Replies with the value of a result, or fails with its failure. */
  default void complete(Result<? extends Message> result) {
    result.ifOkOrElse(this::reply, this::fail);
  }
}
