package io.kringle.tracing;

import io.kringle.Headers;
import io.kringle.node.spi.observe.HandlerCall;
import io.micrometer.observation.Observation;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.tracing.Link;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.propagation.Propagator;
import java.util.Objects;

/**
 * Creates the spans of Kringle's handlers as Micrometer's own handler does, and adds the links that
 * an observation cannot express. A consumer span links to the span that has sent its message. The
 * span of a schedule's task or of a timer links to the span that has created them.
 *
 * <p>It needs {@code io.micrometer:micrometer-tracing}. Put it first among the tracing handlers of
 * the registry; the Spring Boot starter does that. Thread-safe.
 */
public final class KringleReceiverHandler
    extends PropagatingReceiverTracingObservationHandler<ReceiverContext<Headers>> {
  /** Creates a handler; the propagator must read W3C Trace Context. */
  public KringleReceiverHandler(Tracer tracer, Propagator propagator) {
    super(tracer, propagator);
  }

  @Override
  public boolean supportsContext(Observation.Context context) {
    return context instanceof ReceiverContext<?> receiver
        && receiver.getCarrier() instanceof Headers;
  }

  @Override
  public void onStart(ReceiverContext<Headers> context) {
    super.onStart(context);
    context.put(HandlerCall.MDC_TRACE, getRequiredSpan(context).context().traceId());
  }

  @Override
  public Span.Builder customizeExtractedSpan(ReceiverContext<Headers> context, Span.Builder span) {
    Headers headers = Objects.requireNonNull(context.getCarrier());
    return headers
        .get(Headers.TRACELINK)
        .or(() ->
            headers.get(Headers.TRACEPARENT).filter(any -> context.getKind() == Kind.CONSUMER))
        .map(origin -> span.addLink(link(origin)))
        .orElse(span);
  }

  private Link link(String origin) {
    String[] parts = origin.split("-", -1);
    return new Link(
        getTracer()
            .traceContextBuilder()
            .traceId(parts[1])
            .spanId(parts[2])
            .sampled(Integer.parseInt(parts[3], 16) % 2 == 1)
            .build());
  }
}
