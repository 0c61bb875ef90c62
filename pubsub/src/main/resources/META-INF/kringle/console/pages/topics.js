// The console's page for topics: the list, the lag of groups, a live tail, publishing, and dead letters.

import {
  Action, Badge, Card, Empty, Facts, Field, Figures, Form, Heading, Loaded, Lookup, Notice, Pager, Table,
  can, canUseNames, events, format, get, go, html, link, path, perform, request, session,
  useEffect, useLoad, usePaging, useRef, useState,
} from '../kit.js';

const MAX_MESSAGES = 200;
const MAX_CHARACTERS = 2048;
const MAX_HISTORY_BYTES = 16 << 20;
const DEAD_LETTER_PAGE_SIZE = 50;
const REDRAW_MILLIS = 200;
const RECONNECT_MILLIS = 2000;

const retained = (status) => status.lastSequence - status.firstSequence + 1;

const textEntry = (id, text, size) => (size > MAX_CHARACTERS
  ? { id, text: text.slice(0, MAX_CHARACTERS), note: `Showing the start of ${format.count(size)} characters` }
  : { id, text: format.json(text) ?? text });

const binaryEntry = (id, base64, size) => ({ id, text: format.preview({ base64 }), note: `Binary, about ${format.bytes(size * 0.75)}` });

const Entry = ({ id, text, note, facts, children }) => html`
  <div>
    <code class="muted">${id}</code>
    <div><pre>${text}</pre>${note && html`<small class="muted">${note}</small>`}${facts && html`<${Facts} items=${facts} />`}</div>
    ${children}
  </div>`;

/** Turns an event of the subscription into an entry of the tail, unless there is nothing to show. */
function entry({ type, id, data, size, time, headers }) {
  const about = (shown) => ({ ...shown, note: [time, headers, shown.note].filter(Boolean).join(' · ') });
  switch (type) {
    case 'message':
      return about(textEntry(id, data, size));
    case 'binary':
      return about(binaryEntry(id, data, size));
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
        for await (const event of events(path`/v1/topics/${topic}`, { from: tail.from, 'allow-gaps': true }, stop.signal, MAX_CHARACTERS)) {
          // After a recovery or a restore, an id also names the topic's epoch.
          const last = event.id?.split('@')[0];
          const added = entry({ ...event, id: last });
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

/** Returns the number of the message at which the tail starts. The node sends whole messages, so large ones are fewer. */
function tailStart(status) {
  const fitting = Math.ceil((retained(status) * MAX_HISTORY_BYTES) / Math.max(status.bytes, MAX_HISTORY_BYTES));
  return status.lastSequence + 1 - Math.min(fitting, MAX_MESSAGES);
}

function Tail({ topic, from }) {
  const [isPaused, setPaused] = useState(false);
  const { entries, isLive, error } = useTail(topic, from, isPaused);
  const [tone, state] = isPaused ? ['', 'paused'] : isLive ? ['ok', 'live'] : ['warn', 'connecting'];
  const actions = html`
    <${Badge} tone=${tone}>${state}<//>
    <button onClick=${() => setPaused(!isPaused)}>${isPaused ? 'Resume' : 'Pause'}</button>`;
  return html`
    <${Card} title="Messages" actions=${actions}>
      ${error && html`<${Notice} tone="bad">${error.message}<//>`}
      ${entries.length === 0 ? html`<${Empty} title="Waiting for messages">The latest ${MAX_MESSAGES} appear here, newest first.<//>` : html`
        <div class="log" tabindex="0" role="group" aria-label="Messages, newest first">
          ${entries.map((each) => html`<${Entry} key=${each.serial} ...${each} />`)}
        </div>`}
    <//>`;
}

function Publish({ topic }) {
  const [text, setText] = useState('');
  const [key, setKey] = useState('');
  const headers = key ? { 'Kringle-Headers': `ordering-key=${encodeURIComponent(key.toWellFormed())}` } : {};
  const publish = () => perform(
    () => request('POST', path`/v1/topics/${topic}`, { body: text, headers }),
    ({ sequence }) => `Published as message ${sequence}.`);
  return html`
    <${Card} title="Publish">
      <${Form} onSubmit=${publish}>
        <${Field} label="Message" rows="4" required value=${text} onChange=${setText} />
        <${Field} label="Ordering key (optional)" value=${key} onChange=${setKey} />
        <div class="actions"><button class="primary">Publish</button></div>
      <//>
    <//>`;
}

const consumers = ({ groups, durables }) => [
  ...groups.map((group) => ({ ...group, kind: 'group' })),
  ...durables.map((durable) => ({ ...durable, kind: 'durable' })),
];

const Stuck = ({ sequence, orderingKey, attempts, error }) => html`
  <br /><${Badge} tone="bad">stuck<//>
  <${Facts} items=${[
    ['Message', format.count(sequence)],
    ...(orderingKey ? [['Key', orderingKey]] : []),
    ['Failed attempts', format.count(attempts)],
    ...(error ? [['Last error', error]] : []),
  ]} />`;

/** Rewinds a consumer or lets it skip, after a dry run has shown what that affects. */
function Seek({ topic, consumer: { kind, name } }) {
  const [to, setTo] = useState('');
  const seek = (more) => request('POST', path`/v1/topics/${topic}/seek`, { query: { [kind]: name, to: to.trim(), ...more } });
  async function ask() {
    const { next, repeated, skipped } = await seek({ 'dry-run': true });
    return {
      title: `Move ${name} to message ${format.count(next)}?`,
      text: `It will repeat ${format.plural(repeated, 'message')}, and skip ${format.count(skipped)}.`,
    };
  }
  return html`
    <details>
      <summary>Seek</summary>
      <div class="fields">
        <${Field} label="oldest, now, a number or a time" placeholder="2026-12-24T18:00:00Z" value=${to} onChange=${setTo} />
        <div class="actions">
          <${Action} label="Move" run=${() => seek()} ask=${ask} done=${({ next }) => `${name} continues at message ${next}.`} />
        </div>
      </div>
    </details>`;
}

function Consumers({ topic, status }) {
  const columns = [
    { title: 'Name', cell: ({ name, kind, deadLetters, stuck }) => html`
      <strong>${name}</strong> <small class="muted">${kind}</small>
      ${kind === 'group' && html`<br /><a href=${link('topics', { topic, group: name })}>Dead letters</a>
        ${deadLetters > 0 && html` <${Badge} tone="bad">${format.count(deadLetters)}<//>`}`}
      ${stuck && html`<${Stuck} ...${stuck} />`}
      ${can('admin', scopeOf(topic)) && html`<${Seek} topic=${topic} consumer=${{ kind, name }} />`}` },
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

/** The source of a dead-letter topic decides who may use it. */
const scopeOf = (topic) => ({ name: topic.replace(/^(dead-letters\/[^/]*\/)+/, '') });

/** Returns the {topic, group} whose dead letters a topic holds, if its name tells. */
function sourceOf(name) {
  const [, group, topic] = /^dead-letters\/([^/]+)\/(.+)$/s.exec(name) ?? [];
  return topic && { topic, group: group.replace(/%2F|%25/g, decodeURIComponent) };
}

const failureFacts = (failure) => (failure ? [
  ['Reason', failure.reason],
  ['Worker', failure.worker],
  ['Failed', `${failure.failed}, in attempt ${failure.attempts}`],
  ['Published', `${failure.published}, as message ${failure.sequence}`],
] : []);

/** Publishing a dead letter leaves it in its list, so a failure loses nothing, and the node ignores a repetition. */
function DeadLetters({ topic, group }) {
  const url = () => path`/v1/topics/${topic}/groups/${group}/dead-letters`;
  const paging = usePaging([topic, group]);
  const loaded = useLoad(async () => {
    const letters = (await get(url(), { after: paging.after })).messages.slice(0, DEAD_LETTER_PAGE_SIZE);
    const last = letters.at(-1)?.message;
    // The node limits a page by its bytes too, so a short page need not be the last.
    const hasMore = last && (await get(url(), { after: last })).messages.length > 0;
    const entries = letters.map(({ message, value, base64, failure, headers }) => ({
      ...(base64 === undefined ? textEntry(message, value, value.length) : binaryEntry(message, base64, base64.length)),
      facts: [...failureFacts(failure), ...format.headers(headers)],
    }));
    return { entries, next: hasMore && last };
  }, [topic, group, paging.after], 5000);
  const republish = (message) => can('publish', scopeOf(topic)) && html`
    <${Action} label="Publish again" kind="" run=${() => request('POST', url(), { query: { message } })}
      done=${({ sequence }) => `Dead letter ${message} is message ${sequence} of ${topic}.`}
      ask=${{ title: `Publish dead letter ${message} again?`, text: `All groups and subscribers of ${topic} will receive it. It also stays in this list.` }} />`;
  return html`
    <${Card} title="Dead letters of ${group}" actions=${html`<a href=${link('topics', { topic })}>Messages of ${topic}</a>`}>
      <${Loaded} from=${loaded}>${({ entries, next }) => html`
        ${entries.length === 0 ? html`<${Empty} title="No dead letters">A message appears here when the group gives up on it.<//>` : html`
          <div class="log" tabindex="0" role="group" aria-label="Dead letters, oldest first">
            ${entries.map((each) => html`<${Entry} key=${each.id} ...${each}>${republish(each.id)}<//>`)}
          </div>`}
        <${Pager} paging=${paging} next=${next} />`}<//>
    <//>`;
}

function Topic({ topic, group }) {
  const scope = scopeOf(topic);
  const source = group ? { topic, group } : sourceOf(topic);
  const mayRead = can('read', scope);
  const loaded = useLoad(async () => mayRead && describe(topic), [topic], 3000);
  async function remove() {
    await request('DELETE', path`/v1/topics/${topic}`);
    go('topics');
  }
  async function askToRemove() {
    const messages = format.plural(retained(await describe(topic)), 'message');
    return { title: `Delete ${topic}?`, text: `Its ${messages}, including the backlog, and the offsets of its consumers will be lost.` };
  }
  return html`
    <${Heading} title=${topic} parent=${{ title: 'Topics', href: link('topics') }}>
      ${can('admin', scope) && html`
        <${Action} label="Delete topic" run=${remove} done="The topic is deleted." ask=${askToRemove} />`}
    <//>
    ${!mayRead && html`<${Notice}>This token may not read the messages of this topic.<//>`}
    <${Loaded} from=${loaded}>${(status) => status && html`
      <${Figures} items=${[
        ['Retained', format.count(retained(status))],
        ['Size', format.bytes(status.bytes)],
        ['Last message', format.count(status.lastSequence)],
        ['Subscribers', format.count(status.subscribers)],
        ...(status.retention ? [['Backlog quota', format.bytes(status.retention.backlogBytes)]] : []),
      ]} />`}<//>
    <div class="split">
      ${loaded.data && (source ? html`<${DeadLetters} ...${source} />` : html`<${Tail} topic=${topic} from=${tailStart(loaded.data)} />`)}
      <div class="stack">
        ${can('publish', scope) && !sourceOf(topic) && html`<${Publish} topic=${topic} />`}
        ${loaded.data && html`<${Consumers} topic=${topic} status=${loaded.data} />`}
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

function TopicsPage({ parameters: { topic, group, prefix = session.get().caller.topics[0] } }) {
  if (topic) return html`<${Topic} key=${topic} topic=${topic} group=${group} />`;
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
