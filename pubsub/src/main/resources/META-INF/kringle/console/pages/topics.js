// The console's page for topics: the list, the lag of groups, a live tail, and publishing.

import {
  Badge, Card, Choice, Empty, Field, Form, Heading, Lookup, Notice,
  can, canUseNames, events, format, go, html, link, path, perform, request, useEffect, useRef, useState,
} from '../kit.js';

const MAX_MESSAGES = 200;
const MAX_CHARACTERS = 2048;
const REDRAW_MILLIS = 200;
const RECONNECT_MILLIS = 2000;

/** Turns an event of the subscription into an entry of the tail, unless there is nothing to show. */
function entry({ type, id, data, size }) {
  switch (type) {
    case 'message':
      return { id, text: data, note: size > data.length && `Showing the start of ${format.count(size)} characters` };
    case 'binary':
      return { id, text: format.preview({ base64: data }), note: `Binary, about ${format.bytes(size * 0.75)}` };
    case 'missed':
      return { note: `${format.plural(JSON.parse(data).missed, 'message')} expired before they were read` };
    default:
      return undefined;
  }
}

/** Follows a topic, and resumes after the last message when the connection breaks. Keeps the newest messages. */
function useTail(topic, from, isPaused) {
  const [view, setView] = useState({ entries: [] });
  const kept = useRef({ entries: [], from, serial: 0 });
  useEffect(() => {
    if (isPaused) return undefined;
    const tail = kept.current;
    const stop = new AbortController();
    let redraw;
    let reconnect;
    function update(change) {
      Object.assign(tail, change);
      redraw ??= setTimeout(() => {
        redraw = undefined;
        setView({ ...tail });
      }, REDRAW_MILLIS);
    }
    async function follow() {
      try {
        for await (const event of events(path`/v1/topics/${topic}`, { from: tail.from }, stop.signal, MAX_CHARACTERS)) {
          const last = event.type === 'subscribed' ? JSON.parse(event.data).after : event.id;
          const added = entry(event);
          if (last !== undefined) tail.from = Number(last) + 1;
          if (added) tail.entries = [{ ...added, serial: tail.serial++ }, ...tail.entries.slice(0, MAX_MESSAGES - 1)];
          update({ isLive: true, error: undefined });
        }
        update({ isLive: false });
      } catch (error) {
        if (stop.signal.aborted) return;
        update({ isLive: false, error: error.status ? error : undefined });
        if (error.status >= 400 && error.status < 429) return;
      }
      reconnect = setTimeout(follow, RECONNECT_MILLIS);
    }
    follow();
    return () => {
      stop.abort();
      clearTimeout(redraw);
      clearTimeout(reconnect);
    };
  }, [isPaused]);
  return view;
}

function Tail({ topic, from, onFrom }) {
  const [isPaused, setPaused] = useState(false);
  const { entries, isLive, error } = useTail(topic, from, isPaused);
  const [tone, state] = isPaused ? ['', 'paused'] : isLive ? ['ok', 'live'] : ['warn', 'connecting'];
  const actions = html`
    <${Badge} tone=${tone}>${state}<//>
    <${Choice} label="Start" options=${[['now', 'From now'], ['oldest', 'From oldest']]} value=${from} onChange=${onFrom} />
    <button onClick=${() => setPaused(!isPaused)}>${isPaused ? 'Resume' : 'Pause'}</button>`;
  return html`
    <${Card} title="Messages" actions=${actions}>
      ${error && html`<${Notice} tone="bad">${error.message}<//>`}
      ${entries.length === 0 ? html`<${Empty} title="Waiting for messages">The latest ${MAX_MESSAGES} appear here, newest first.<//>` : html`
        <div class="log" tabindex="0" role="group" aria-label="Messages, newest first">
          ${entries.map(({ serial, id, text, note }) => html`
            <div key=${serial}>
              <code class="muted">${id}</code>
              <div><pre>${text}</pre>${note && html`<small class="muted">${note}</small>`}</div>
            </div>`)}
        </div>`}
    <//>`;
}

function Publish({ topic }) {
  const [text, setText] = useState('');
  const publish = () => perform(
    () => request('POST', path`/v1/topics/${topic}`, { body: text }),
    ({ sequence }) => `Published as message ${sequence}.`);
  return html`
    <${Card} title="Publish">
      <${Form} onSubmit=${publish}>
        <${Field} label="Message" rows="4" required value=${text} onChange=${setText} />
        <div class="actions"><button class="primary">Publish</button></div>
      <//>
    <//>`;
}

function Topic({ topic, from = 'now' }) {
  // The source of a dead-letter topic decides who may use it.
  const scope = { name: topic.replace(/^(dead-letters\/[^/]*\/)+/, '') };
  return html`
    <${Heading} title=${topic} parent=${{ title: 'Topics', href: link('topics') }} />
    <div class="split">
      ${can('read', scope) && html`<${Tail} key=${from} topic=${topic} from=${from} onFrom=${(next) => go('topics', { topic, from: next })} />`}
      <div class="stack">
        ${can('publish', scope) && html`<${Publish} topic=${topic} />`}
      </div>
    </div>`;
}

function TopicsPage({ parameters: { topic, from } }) {
  if (topic) return html`<${Topic} key=${topic} topic=${topic} from=${from} />`;
  return html`
    <${Heading} title="Topics" about="Ordered messages for subscribers and consumer groups.">
      <${Lookup} label="Topic name" button="Open" required onSubmit=${(name) => go('topics', { topic: name })} />
    <//>
    <${Card}><${Empty} title="Open a topic by its name" /><//>`;
}

export default {
  path: 'topics',
  title: 'Topics',
  order: 20,
  icon: 'M12 10.5a1.5 1.5 0 1 0 0 3 1.5 1.5 0 0 0 0-3zM8 8a5.7 5.7 0 0 0 0 8M16 8a5.7 5.7 0 0 1 0 8M5 5a10 10 0 0 0 0 14M19 5a10 10 0 0 1 0 14',
  allowed: () => ['monitor', 'read', 'publish'].some(canUseNames),
  view: TopicsPage,
};
