// The first page: the live ring, its nodes, its health and its traffic.

import {
  Badge, Card, Facts, Field, Figures, Heading, Loaded, Notice, Pager, Table,
  can, format, get, html, link, path, useEffect, useLoad, usePaging, useState,
} from '../kit.js';
import { RingDiagram, share } from '../ring-diagram.js';
import { Traffic } from '../charts.js';
import { Finding } from '../finding.js';

const HUES = 8;
const FIRST_PROBLEMS = 4;
const FIRST_ACTIONS = 10;
const MAX_ROWS = 50;
const MAX_COUNTED_RECORDS = 20_000;
const COUNT_MILLIS = 10_000;
/** Longer than a listing that waits for a dead node. */
const MAX_AGE_MILLIS = 7000;
const TYPING_PAUSE_MILLIS = 150;
const VERDICTS = {
  ok: ['ok', 'Healthy', 'Any one node can be taken away.'],
  degraded: ['warn', 'Degraded', 'Do not take a node away now.'],
  unavailable: ['bad', 'Unavailable', 'Some keys cannot be served. Do not take a node away.'],
};
const NEEDS_ACTION = ['warn', 'Needs action', 'Any one node can be taken away, but the following will not go away by itself.'];
const STALE = ['warn', 'Unknown', 'This page is out of date. Do not act on it.'];
const STATE_TONES = { up: 'ok', joining: 'info', leaving: 'warn', stopped: 'warn', unreachable: 'bad' };

/** A node keeps its colour for as long as the console is open. */
const hues = new Map();

function hueOf(id) {
  if (!hues.has(id)) hues.set(id, `hue-${hues.size % HUES}`);
  return hues.get(id);
}

/** Joins the pages of the ring. Only the first asks the nodes; the verdict is ok only if all pages agree. */
async function readRing() {
  const pages = [await get('/v1/ring/nodes')];
  while (pages.at(-1).next) pages.push(await get('/v1/ring/nodes', { after: pages.at(-1).next }));
  const all = (field) => pages.flatMap((page) => page[field]);
  return {
    nodes: all('nodes'),
    absent: all('absent'),
    arcs: all('arcs'),
    health: all('health').find(({ status }) => status !== 'ok') ?? pages[0].health,
  };
}

function model({ nodes: present, absent, arcs, health }, local) {
  const nodes = [...present, ...absent.map((node) => ({ ...node, isAbsent: true }))]
    .map((node) => ({ ...node, name: node.name || format.shortId(node.id), isLocal: node.id === local.id }))
    .sort((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true }) || one.id.localeCompare(other.id))
    .map((node) => ({ ...node, hue: hueOf(node.id) }));
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const node = (id) => byId.get(id) ?? { id, name: id ? format.shortId(id) : 'no node', hue: 'hue-none' };
  const transfers = arcs.filter((arc) => arc.leader).flatMap((arc) => arc.learners.map(({ id }) => ({
    id: arc.number + id,
    from: node(arc.leader),
    to: node(id),
    records: arc.records,
    received: node(id).arcs?.find(({ number }) => number === arc.number)?.records ?? 0,
  })));
  return { nodes, arcs, health, transfers, node };
}

/** Returns all findings as [tone, subject, text], and those that are shown at first. Problems do not crowd out actions. */
function findings({ status, problems, risks, actions, warnings }) {
  const wrong = [
    ...problems.map((text) => [status === 'unavailable' ? 'bad' : 'warn', 'Problem', text]),
    ...risks.map((text) => ['warn', 'Risk', text]),
  ];
  const needed = actions.map((text) => ['warn', 'Action', text]);
  return {
    all: [...wrong, ...needed, ...warnings.map((text) => ['info', 'Warning', text])],
    first: [...wrong.slice(0, FIRST_PROBLEMS), ...needed.slice(0, FIRST_ACTIONS)],
  };
}

const NodeName = ({ node }) => html`<span class="node-name"><i class="dot ${node.hue}" />${node.name}</span>`;

function Health({ ring, isStale }) {
  const [isExpanded, setExpanded] = useState(false);
  const { status, actions } = ring.health;
  const { all, first } = isStale ? { all: [], first: [] } : findings(ring.health);
  const more = first.length ? `all ${all.length}` : format.plural(all.length, 'warning');
  const names = new Map(ring.nodes.map((node) => [format.shortId(node.id), node.name]));
  const withNames = (text) => text.replace(/\b[0-9a-f]{8}\b/g, (id) => names.get(id) ?? id);
  const current = status === 'ok' && actions.length ? NEEDS_ACTION : VERDICTS[status];
  const [tone, verdict, advice] = isStale ? STALE : current;
  return html`
    <${Card} title="Health" actions=${html`
      ${all.length > first.length && html`
        <button class="plain" onClick=${() => setExpanded(!isExpanded)}>Show ${isExpanded ? 'less' : more}</button>`}
      <${Badge} tone=${tone}>${verdict}<//>`}>
      <ul class="reasons">
        <li class=${tone}><span><strong>${advice}</strong></span></li>
        ${(isExpanded ? all : first).map(([each, subject, text]) => html`
          <li class=${each}><${Finding} subject=${subject} line=${withNames(text)} /></li>`)}
      </ul>
    <//>`;
}

/** Shows a long table a page at a time. */
function PagedTable({ columns, rows }) {
  const paging = usePaging([]);
  const start = paging.after ?? 0;
  const end = start + MAX_ROWS;
  return html`
    <${Table} columns=${columns} rows=${rows.slice(start, end)} id=${({ id }) => id} />
    <${Pager} paging=${paging} next=${end < rows.length ? end : undefined} />`;
}

function Nodes({ ring }) {
  const reported = (cell) => (node) => (node.isAbsent ? '–' : cell(node));
  const percent = (ranges) => reported((node) => `${(100 * ranges(node).reduce((sum, range) => sum + share(range), 0)).toFixed(1)}%`);
  const size = (title, field) => ring.nodes.some((node) => field in node) && {
    title, kind: 'number optional', cell: (node) => (field in node ? format.bytes(node[field]) : '–'),
  };
  // The default zone of a node is its host.
  const hasZones = ring.nodes.some(({ zone, endpoint }) => zone && !endpoint.startsWith(`${zone}:`));
  const columns = [
    { title: 'Node', kind: 'name', cell: (node) => html`
      <${NodeName} node=${node} />${node.isLocal && html` <small class="muted">this node</small>`}
      <code class="address" title="Version ${node.version}">${node.endpoint}</code>
      ${hasZones && node.zone && html`<span class="address">Zone ${node.zone}</span>`}` },
    { title: 'State', cell: (node) => html`<${Badge} tone=${STATE_TONES[node.state]}>${node.state}<//>` },
    { title: 'Leads', kind: 'number', cell: percent((node) => [node]) },
    { title: 'Stores', kind: 'number optional', cell: percent((node) => node.arcs) },
    size('Data', 'storedBytes'),
    size('Free disk', 'freeDiskBytes'),
  ];
  const isLarge = ring.nodes.length > MAX_ROWS;
  const rows = isLarge ? ring.nodes.toSorted((one, other) => (one.state === 'up') - (other.state === 'up')) : ring.nodes;
  const counts = [...Map.groupBy(rows, (node) => node.state)].map(([state, nodes]) => [state, format.count(nodes.length)]);
  return html`
    ${isLarge && html`<${Figures} items=${counts} />`}
    <${Card} title="Nodes"><${PagedTable} columns=${columns} rows=${rows} /><//>`;
}

function Transfers({ transfers }) {
  const columns = [
    { title: 'From', cell: ({ from }) => html`<${NodeName} node=${from} />` },
    { title: 'To', cell: ({ to }) => html`<${NodeName} node=${to} />` },
    { title: 'Progress', cell: ({ received, records }) => html`<progress aria-label="Received" value=${received} max=${records || 1} />` },
    { title: 'Records', kind: 'number', cell: ({ records }) => format.count(records) },
  ];
  return html`<${Card} title="Transfers"><${PagedTable} columns=${columns} rows=${transfers} /><//>`;
}

function Place({ ring, located }) {
  const lag = (id) => located.lags.find(({ member }) => member === id)?.entries;
  const replica = ({ id }) => html`
    <span><${NodeName} node=${ring.node(id)} />
      <small class="muted">${id === located.leader ? ' leader' : lag(id) > 0 && ` ${format.count(lag(id))} behind`}</small></span>`;
  return html`
    <${Facts} items=${[
      ['Position', html`<code>${format.shortId(located.id)}</code>, in the arc from <code>${format.shortId(located.from)}</code>`],
      ['Replicas', html`<span class="replicas">${located.members.map(replica)}</span>`],
      ['Problems', located.problems.join('; ')],
      ['Record', html`<a href=${link('keys', { key: located.key })}>Open in Keys</a>`],
    ]} />`;
}

function Picture({ ring }) {
  const [typed, setTyped] = useState('');
  const [key, setKey] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setKey(typed), TYPING_PAUSE_MILLIS);
    return () => clearTimeout(timer);
  }, [typed]);
  const { data: located, error } = useLoad(async () => (key ? get(path`/v1/locate/${key}`) : undefined), [key]);
  return html`
    <section class="card picture" aria-label="The ring">
      <${RingDiagram} ring=${ring} located=${located} />
      <p class="legend">
        <span><i class="sample" />Arc, by leader</span>
        <span><i class="sample degraded" />Degraded</span>
        <span><i class="sample unavailable" />Unavailable</span>
        <span><i class="sample moving" />Transfer</span>
      </p>
      ${can('read') && html`
        <div class="fields locate" aria-live="polite">
          <${Field} label="Locate a key" type="search" placeholder="See where a key is stored" value=${typed} onChange=${setTyped} />
          ${error ? html`<${Notice} tone="bad">${error.message}<//>` : located && html`<${Place} ring=${ring} located=${located} />`}
        </div>`}
    </section>`;
}

/**
 * Says how much the ring stores. The arcs estimate all their records, also deleted keys and those of other features.
 * Only a scan finds the number of keys, so only a small store is counted.
 */
function Contents({ arcs }) {
  const records = arcs.reduce((sum, arc) => sum + arc.records, 0);
  const isCounted = records <= MAX_COUNTED_RECORDS && can('read', { key: '' });
  const { data, error } = useLoad(async () => isCounted && get('/v1/kv:count'), [isCounted], COUNT_MILLIS);
  const all = format.plural(arcs.length, 'arc');
  if (!isCounted) return `${all} with about ${format.plural(records, 'record')}, including deleted and internal ones`;
  return data && !error ? `${format.plural(data.count, 'key')} in ${all}` : all;
}

/** Whether the data has changed lately. A node that hangs causes no error for a while, and a hidden tab loads nothing. */
function useFreshness(data, millis) {
  const [expired, setExpired] = useState();
  useEffect(() => {
    const timer = setTimeout(() => setExpired(data), millis);
    return () => clearTimeout(timer);
  }, [data]);
  return expired !== data;
}

function RingPage() {
  const [size, setSize] = useState(0);
  // Listing the ring sends a request to every node, so a large ring is listed less often.
  const loaded = useLoad(async () => {
    const ring = model(...await Promise.all([readRing(), get('/v1/ring')]));
    setSize(ring.nodes.length);
    return ring;
  }, [], Math.max(750, 20 * size));
  const isFresh = useFreshness(loaded.data, MAX_AGE_MILLIS + 20 * size);
  return html`
    <${Heading} title="Ring" about=${loaded.data && html`<${Contents} arcs=${loaded.data.arcs} />`} />
    <${Loaded} from=${loaded}>${(ring) => html`
      <div class="split ring-page">
        <${Picture} ring=${ring} />
        <div class="stack">
          <${Health} ring=${ring} isStale=${Boolean(loaded.error) || !isFresh} />
          <${Nodes} ring=${ring} />
          ${ring.transfers.length > 0 && html`<${Transfers} transfers=${ring.transfers} />`}
          <${Traffic} />
        </div>
      </div>`}<//>`;
}

export default {
  path: 'ring',
  title: 'Ring',
  order: 0,
  icon: 'M9.5 4.4a8 8 0 0 0-5.4 8.8M7 18.2a8 8 0 0 0 10 0M19.9 13.2a8 8 0 0 0-5.4-8.8M12 2a2 2 0 1 0 0 4 2 2 0 0 0 0-4zM5 14a2 2 0 1 0 0 4 2 2 0 0 0 0-4zM19 14a2 2 0 1 0 0 4 2 2 0 0 0 0-4z',
  allowed: () => can('monitor', { ring: true }),
  view: RingPage,
};
