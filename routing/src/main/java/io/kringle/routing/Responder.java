package io.kringle.routing;

import io.kringle.common.Failure;
import io.kringle.ring.Message;

/** Lets a message handler reply to one request. Only the first call has an effect. */
public interface Responder {

  void reply(Message message);

  void fail(Failure failure);
}
