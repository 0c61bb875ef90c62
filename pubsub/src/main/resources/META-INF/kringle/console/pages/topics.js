// The console's page for topics: the list, the lag of groups, a live tail, and publishing.

import {
  Action, Badge, Card, Choice, Empty, Field, Figures, Form, Heading, Loaded, Lookup, Notice, Pager, Table,
  can, canUseNames, events, format, get, go, html, link, path, perform, request, session,
  useEffect, useLoad, usePaging, useRef, useState,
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

const retained = (status) => status.lastSequence - status.firstSequence + 1;

const consumers = ({ groups, durables }) => [
  ...groups.map((group) => ({ ...group, kind: 'group' })),
  ...durables.map((durable) => ({ ...durable, kind: 'durable' })),
];

function Consumers({ status }) {
  const columns = [
    { title: 'Name', cell: ({ name, kind }) => html`<strong>${name}</strong> <small class="muted">${kind}</small>` },
    { title: 'Members', kind: 'number', cell: ({ members }) => (members === 0 ? html`<${Badge} tone="warn">none<//>` : members ?? '–') },
    { title: 'Offset', kind: 'number optional', cell: ({ offset }) => format.count(offset) },
    { title: 'Lag', kind: 'number', cell: ({ lag }) => format.count(lag) },
  ];
  return html`
    <${Card} title="Consumers" actions=${status.partial && html`<span class="muted">Only the first 100</span>`}>
      <${Table} columns=${columns} rows=${consumers(status)} id=${({ kind, name }) => `${kind} ${name}`}>
        <${Empty} title="No consumers">Groups and durable subscriptions appear here, with their lag.<//>
      <//>
    <//>`;
}

/** A topic that does not exist yet can still be followed and published to. */
async function describe(topic) {
  try {
    return await get(path`/v1/topics/${topic}/status`);
  } catch (error) {
    if (error.status !== 404) throw error;
    return { firstSequence: 1, lastSequence: 0, bytes: 0, subscribers: 0, groups: [], durables: [] };
  }
}

function Topic({ topic, from = 'now' }) {
  // The source of a dead-letter topic decides who may use it.
  const scope = { name: topic.replace(/^(dead-letters\/[^/]*\/)+/, '') };
  const mayRead = can('read', scope);
  const loaded = useLoad(async () => mayRead && describe(topic), [topic], 3000);
  async function remove() {
    await request('DELETE', path`/v1/topics/${topic}`);
    go('topics');
  }
  return html`
    <${Heading} title=${topic} parent=${{ title: 'Topics', href: link('topics') }}>
      ${can('admin', scope) && html`
        <${Action} label="Delete topic" run=${remove} done="The topic is deleted."
          ask=${{ title: `Delete ${topic}?`, text: 'Its retained messages and the offsets of its consumers will be lost.' }} />`}
    <//>
    ${!mayRead && html`<${Notice}>This token may not read the messages of this topic.<//>`}
    <${Loaded} from=${loaded}>${(status) => status && html`
      <${Figures} items=${[
        ['Retained', format.count(retained(status))],
        ['Size', format.bytes(status.bytes)],
        ['Last message', format.count(status.lastSequence)],
        ['Subscribers', format.count(status.subscribers)],
      ]} />`}<//>
    <div class="split">
      ${mayRead && html`<${Tail} key=${from} topic=${topic} from=${from} onFrom=${(next) => go('topics', { topic, from: next })} />`}
      <div class="stack">
        ${can('publish', scope) && html`<${Publish} topic=${topic} />`}
        ${loaded.data && html`<${Consumers} status=${loaded.data} />`}
      </div>
    </div>`;
}

function TopicList({ prefix }) {
  const paging = usePaging([prefix]);
  const loaded = useLoad(() => get('/v1/topics', { prefix, after: paging.after }), [prefix, paging.after], 5000);
  function greatestLag(status) {
    const [slowest] = consumers(status).sort((one, other) => other.lag - one.lag);
    return slowest ? html`${slowest.lag > 0 && html`<small class="muted">${slowest.name}</small> `}${format.count(slowest.lag)}` : '–';
  }
  const columns = [
    { title: 'Topic', cell: ({ name }) => html`<a href=${link('topics', { topic: name })}>${name}</a>` },
    { title: 'Retained', kind: 'number', cell: (status) => format.count(retained(status)) },
    { title: 'Size', kind: 'number optional', cell: (status) => format.bytes(status.bytes) },
    { title: 'Subscribers', kind: 'number optional', cell: (status) => format.count(status.subscribers) },
    { title: 'Groups', kind: 'number optional', cell: (status) => status.groups.length },
    { title: 'Greatest lag', kind: 'number', cell: greatestLag },
  ];
  const filter = html`
    <${Lookup} key=${prefix} label="Name prefix" button="Filter" initial=${prefix} onSubmit=${(next) => go('topics', { prefix: next })} />`;
  return html`
    <${Card} title="All topics" actions=${filter}>
      <${Loaded} from=${loaded}>${({ topics, next }) => html`
        <${Table} columns=${columns} rows=${topics} id=${({ name }) => name}>
          <${Empty} title="No topics">A topic appears here with its first message.<//>
        <//>
        <${Pager} paging=${paging} next=${next} />`}<//>
    <//>`;
}

function TopicsPage({ parameters: { topic, from, prefix = session.get().caller.topics[0] } }) {
  if (topic) return html`<${Topic} key=${topic} topic=${topic} from=${from} />`;
  return html`
    <${Heading} title="Topics" about="Ordered messages for subscribers and consumer groups.">
      <${Lookup} label="Topic name" button="Open" required onSubmit=${(name) => go('topics', { topic: name })} />
    <//>
    ${can('monitor') ? html`<${TopicList} prefix=${prefix} />` : html`
      <${Card}><${Empty} title="Open a topic by its name">Listing the topics needs the role monitor.<//><//>`}`;
}

export default {
  path: 'topics',
  title: 'Topics',
  order: 20,
  icon: 'M12 10.5a1.5 1.5 0 1 0 0 3 1.5 1.5 0 0 0 0-3zM8 8a5.7 5.7 0 0 0 0 8M16 8a5.7 5.7 0 0 1 0 8M5 5a10 10 0 0 0 0 14M19 5a10 10 0 0 1 0 14',
  allowed: () => ['monitor', 'read', 'publish'].some(canUseNames),
  view: TopicsPage,
};
