// Loads data for components, and runs the user's actions.

import { useEffect, useMemo, useRef, useState } from './lib/preact.js';
import { observable, queryString } from './api.js';

/** Counts the user's changes, after each of which all polled data is loaded again. */
const changes = observable(0);

/** The result of the latest action, as {text, tone}. */
export const toast = observable(null);

/** The open confirmation, as {title, text, label, resolve}. */
export const question = observable(null);

/** Returns the address of a page. The fragment is never sent to a server. */
export const link = (page, parameters) => `#/${page}${queryString(parameters)}`;

export function go(page, parameters) {
  location.hash = link(page, parameters);
}

/**
 * Calls load when the inputs change, and again `interval` milliseconds after each call has ended, so that requests
 * never pile up. An interval of 0 loads once, and a hidden tab loads nothing. Returns {data, error, reload}; the last
 * data stays available after an error.
 */
export function useLoad(load, inputs, interval = 2000) {
  const [result, setResult] = useState({});
  const [reloads, setReloads] = useState(0);
  const identity = useMemo(() => ({}), inputs);
  const delay = useRef();
  delay.current = interval;
  const changed = changes.use();
  useEffect(() => {
    let timer;
    let isCurrent = true;
    async function poll(isFirst) {
      if (isFirst || !document.hidden) {
        try {
          const data = await load();
          if (isCurrent) setResult({ identity, data });
        } catch (error) {
          if (isCurrent) setResult((old) => ({ identity, error, data: old.identity === identity ? old.data : undefined }));
        }
      }
      if (isCurrent && delay.current) timer = setTimeout(poll, delay.current);
    }
    poll(true);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [identity, reloads, interval ? changed : 0]);
  return { ...(result.identity === identity ? result : {}), reload: () => setReloads((number) => number + 1) };
}

/** Keeps the cursors of a paged list. Pass `after` to the request, and the whole result to a Pager. */
export function usePaging(inputs) {
  const cursors = useMemo(() => [], inputs);
  const [, update] = useState();
  return {
    after: cursors.at(-1),
    number: cursors.length + 1,
    forward: (cursor) => update([cursors.push(cursor)]),
    back: () => update([cursors.pop()]),
  };
}

/** Runs a change and reports its outcome. Returns whether it succeeded. */
export async function perform(run, done) {
  try {
    const result = await run();
    const text = typeof done === 'function' ? done(result) : done;
    toast.set(text ? { text, tone: 'ok' } : null);
    return true;
  } catch (error) {
    toast.set({ text: error.message, tone: 'bad' });
    return false;
  } finally {
    changes.set(changes.get() + 1);
  }
}

/** Asks the user to confirm a destructive action. If its scope cannot be loaded, the answer is no. */
export async function confirm(label, ask) {
  try {
    const details = typeof ask === 'function' ? await ask() : ask;
    return await new Promise((resolve) => question.set({ label, ...details, resolve }));
  } catch (error) {
    toast.set({ text: error.message, tone: 'bad' });
    return false;
  }
}
