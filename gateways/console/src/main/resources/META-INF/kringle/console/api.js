// The client of the node's HTTP API, and the session of the user.

import { useEffect, useState } from './lib/preact.js';

const TIMEOUT_MILLIS = 20_000;
const TOKEN = 'kringle.token';

/** A value that components can watch with use(). */
export function observable(value) {
  const listeners = new Set();
  return {
    get: () => value,
    set(next) {
      value = next;
      listeners.forEach((listener) => listener(next));
    },
    use() {
      const [, update] = useState(value);
      useEffect(() => {
        listeners.add(update);
        update(value);
        return () => listeners.delete(update);
      }, []);
      return value;
    },
  };
}

/** {caller} when signed in, {signedOut, reason} when a token is needed, and {} until the node has said which. */
export const session = observable({});

/** Whether the node responds. */
export const reachable = observable(true);

/** A failed request. The status is 0 if the node did not respond. */
export class ApiError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** A template tag that percent-encodes its values, as in path`/v1/queues/${name}`. */
export function path(parts, ...values) {
  // A browser resolves these segments even when they are encoded, and would request another route.
  if (values.some((value) => value === '.' || value === '..')) {
    throw new ApiError(400, 'A browser cannot address the names "." and "..". Use the command line.');
  }
  return String.raw(parts, ...values.map(encodeURIComponent));
}

/** Formats a query string, without the parameters that are empty. */
export function queryString(parameters = {}) {
  const pairs = Object.entries(parameters)
    .filter(([, value]) => (value ?? '') !== '')
    .map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
  return pairs.length ? `?${pairs.join('&')}` : '';
}

/** Keeps integers beyond 2^53, such as fencing tokens, as strings. */
function parse(text) {
  return JSON.parse(text, (name, value, context) =>
    Number.isInteger(value) && !Number.isSafeInteger(value) ? (context?.source ?? value) : value);
}

async function send(method, url, { query, json, body, headers: more, signal, token = sessionStorage.getItem(TOKEN) }) {
  const headers = { ...more, 'Kringle-Request': '1' };
  if (token) headers.Authorization = `Bearer ${token}`;
  if (json) headers['Content-Type'] = 'application/json';
  let response;
  try {
    const content = json ? JSON.stringify(json) : body;
    response = await fetch(url + queryString(query), { method, headers, body: content, signal, cache: 'no-store' });
  } catch (failure) {
    if (failure.name === 'AbortError') throw failure;
    reachable.set(false);
    const effect = method === 'GET' ? '' : ' The request may have taken effect.';
    throw new ApiError(0, `The node did not respond.${effect}`);
  }
  reachable.set(true);
  if (!response.headers.get('Content-Type')?.includes('json') && response.status >= 400) {
    throw new ApiError(response.status, `The request failed with status ${response.status}.`);
  }
  if (response.headers.get('Content-Type') === 'application/problem+json') {
    const { detail } = await response.json();
    if (response.status === 401 && !session.get().signedOut) signOut(token && detail);
    throw new ApiError(response.status, detail);
  }
  return response;
}

/**
 * Sends a request, and returns the parsed JSON or the text of the response. Throws an ApiError for a problem.
 * Options: query, json or body, and timeout in milliseconds.
 */
export async function request(method, url, options = {}) {
  const response = await send(method, url, { signal: AbortSignal.timeout(options.timeout ?? TIMEOUT_MILLIS), ...options });
  const text = await response.text();
  return text && response.headers.get('Content-Type')?.includes('json') ? parse(text) : text;
}

export const get = (url, query) => request('GET', url, { query });

const MAX_FIELD = 16384;

/**
 * Yields the server-sent events of a route as {type, id, time, headers, data, size}, until the signal aborts. EventSource cannot send
 * a token. Only the first maxData characters of an event are kept, and size is its whole length.
 */
export async function* events(url, query, signal, maxData) {
  const response = await send('GET', url, { query, signal });
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let event = { data: '', size: -1 };
  let line = '';
  let dropped = 0;
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    for (const [index, part] of chunk.value.split('\n').entries()) {
      if (index > 0) {
        const [, field, value] = /^(\w*):? ?(.*)$/s.exec(line);
        if (field === 'event') event.type = value;
        if (['id', 'time', 'headers'].includes(field)) event[field] = value;
        if (field === 'data') {
          if (event.data.length < maxData) event.data += (event.size < 0 ? '' : '\n') + value;
          event.size += 1 + value.length + dropped;
        }
        if (line === '' && event.size >= 0) yield { ...event, data: event.data.slice(0, maxData) };
        if (line === '') event = { data: '', size: -1 };
        line = '';
        dropped = 0;
      }
      if (line.length > Math.max(2 * maxData, MAX_FIELD)) dropped += part.length;
      else line += part;
    }
  }
}

/** Asks the node who the user is. This also detects a revoked token and an unreachable node. */
export async function refreshSession() {
  const token = sessionStorage.getItem(TOKEN);
  const caller = await request('GET', '/v1/whoami', { timeout: 5000 });
  const isChanged = JSON.stringify(caller) !== JSON.stringify(session.get().caller);
  if (isChanged && token === sessionStorage.getItem(TOKEN)) session.set({ caller });
}

/** The token stays in this tab's session storage, and is sent only in the Authorization header. */
export async function signIn(token) {
  if (!/^[!-~]+$/.test(token)) throw new ApiError(400, 'A token has no spaces or special characters.');
  const caller = await request('GET', '/v1/whoami', { token });
  sessionStorage.setItem(TOKEN, token);
  session.set({ caller });
}

export function signOut(reason) {
  sessionStorage.removeItem(TOKEN);
  session.set({ signedOut: true, reason });
}

/**
 * Returns whether the user has a role: at all, for a {key}, for the {name} of a topic, queue, lease or saga, or for the
 * whole {ring}. This only decides what to offer; the node checks every request.
 */
export function can(role, { key, name, ring } = {}) {
  const { roles = [], keys = [], topics = [] } = session.get().caller ?? {};
  const covers = (prefixes, text) => text === undefined || prefixes.some((prefix) => text.startsWith(prefix));
  return (roles.includes(role) || roles.includes('admin'))
    && covers(keys, ring ? '' : key)
    && covers(topics, ring ? '' : name);
}

/** Returns whether the user has a role for any topic, queue, lease or saga. A token may be limited to keys. */
export const canUseNames = (role) => can(role) && session.get().caller.topics.length > 0;
