import { createRequire } from "node:module";

/** The optional dependency that passes the W3C trace context through the ring. */
const telemetry = load();

function load(): typeof import("@opentelemetry/api") | undefined {
  try {
    return createRequire(import.meta.url)("@opentelemetry/api");
  } catch {
    return undefined;
  }
}

/** Adds the current context to the headers of a request. */
export function inject(headers: Record<string, string>): void {
  telemetry?.propagation.inject(telemetry.context.active(), headers);
}

/** Runs a handler in the sender's context. */
export function continuing<R>(headers: Readonly<Record<string, string>>, run: () => R): R {
  return telemetry
    ? telemetry.context.with(telemetry.propagation.extract(telemetry.ROOT_CONTEXT, headers), run)
    : run();
}
