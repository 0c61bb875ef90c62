package io.kringle.replication.service;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Message;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;

/** Checks a response against the type that its {@link LeaderRequest} declares. */
final class ResponseTypes extends ClassValue<Class<?>> {
  private static final ResponseTypes DECLARED = new ResponseTypes();

  private ResponseTypes() {}

  // Justification: the declared type is R.
  @SuppressWarnings("unchecked")
  static <R extends Message> Result<R> cast(LeaderRequest<R> request, Message response) {
    return of(request.getClass()).isInstance(response)
        ? Result.ok((R) response)
        : Result.failed(
            Failure.Kind.OUTCOME_UNKNOWN,
            "unexpected response from the leader: " + response.getClass().getSimpleName());
  }

  /** Throws an {@link IllegalArgumentException} unless the class names its response type. */
  static Class<?> of(Class<?> request) {
    return DECLARED.get(request);
  }

  @Override
  protected Class<?> computeValue(Class<?> request) {
    for (Type parent : request.getGenericInterfaces()) {
      if (parent instanceof ParameterizedType generic
          && generic.getRawType().equals(LeaderRequest.class)
          && generic.getActualTypeArguments()[0] instanceof Class<?> response) {
        return response;
      }
    }
    throw new IllegalArgumentException(
        request.getName() + " must implement LeaderRequest directly, and name its response type");
  }
}
