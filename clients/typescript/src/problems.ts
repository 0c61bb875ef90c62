import { type Content, contentOf, json } from "./codec.js";
import * as errors from "./errors.js";
import type { Long } from "./request.js";

type ErrorClass = typeof errors.KringleError;

const BY_KIND = new Map<string, ErrorClass>([
  ["fenced", errors.FencedError],
  ["invalid-tokens", errors.AccessError],
  ["no-route", errors.ConfigurationError],
  ["not-held", errors.LeaseLostError],
  ["overloaded", errors.OverloadedError],
  ["permission-denied", errors.AccessError],
  ["taken-over", errors.ClosedError],
]);

const BY_STATUS = new Map<number, ErrorClass>([
  [401, errors.AccessError],
  [403, errors.AccessError],
  [404, errors.NotFoundError],
  [409, errors.ConflictError],
  [412, errors.ConflictError],
  [429, errors.OverloadedError],
  [502, errors.HandlerError],
  [503, errors.UnavailableError],
  [507, errors.OverloadedError],
]);

/** A problem document (RFC 9457). */
export interface Problem extends Content {
  type?: string;
  detail?: string;
  code?: string;
}

function kindOf(document: { type?: string }): string {
  return document.type?.split("urn:kringle:")[1] ?? "";
}

export function errorOfProblem(status: number, problem: Problem): errors.KringleError {
  const kind = kindOf(problem);
  if (kind === "service-error") return new errors.ServiceError(problem.code ?? "", bodyOf(contentOf(problem)));
  let detail = problem.detail ?? String(status);
  if (status === 401) {
    detail += "; use the client folder from 'kringle init', or set KRINGLE_TOKEN to a token of this ring";
  } else if (kind === "no-route") {
    detail += "; check the address, which has no path unless a proxy needs one";
  }
  const fallback = status < 500 ? errors.InvalidError : errors.OutcomeUnknownError;
  return new (BY_KIND.get(kind) ?? BY_STATUS.get(status) ?? fallback)(detail, kind, status);
}

/** Converts the last event of a stream that must not be reopened. */
export function errorOfEnding(ended: {
  reason: string;
  type?: string;
  from?: Long;
  missed?: Long;
}): errors.KringleError {
  const kind = kindOf(ended);
  if (kind === "missed-messages") return new errors.MissedMessagesError(BigInt(ended.from!), BigInt(ended.missed!));
  return new (BY_KIND.get(kind) ?? errors.ClosedError)(`the ring has ended the stream: ${ended.reason}`, kind);
}

function bodyOf(data: Buffer): unknown {
  try {
    return data.length ? json.decode(data) : undefined;
  } catch {
    return data;
  }
}
