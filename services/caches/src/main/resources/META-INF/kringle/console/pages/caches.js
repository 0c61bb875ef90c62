// The console's page for caches: how large they are, and how well they work.

import {
  Action, Card, Empty, Figures, Heading, Loaded, Lookup, Table,
  can, canUseNames, format, get, go, html, path, request, session, useLoad,
} from '../kit.js';

/** Clearing takes time in proportion to the size of the cache. */
const CLEAR_TIMEOUT_MILLIS = 600_000;

const hitRate = (hits, misses) => (hits + misses > 0 ? `${(100 * hits / (hits + misses)).toFixed(1)}%` : '–');

function Clear({ name, entries }) {
  const clear = () => request('DELETE', path`/v1/caches/${name}`, { query: { all: true }, timeout: CLEAR_TIMEOUT_MILLIS });
  return can('write', { name }) && html`
    <${Action} label="Clear" run=${clear} done=${({ removed }) => `Entries removed: ${format.count(removed)}`}
      ask=${{ title: `Clear ${name}?`, text: `Its entries (${format.count(entries)}) will be removed, and applications will have to load them again.` }} />`;
}

const COLUMNS = [
  { title: 'Cache', cell: (cache) => html`<strong>${cache.name}</strong>` },
  { title: 'Entries', kind: 'number optional', cell: (cache) => format.count(cache.entries) },
  { title: 'Size', kind: 'number', cell: (cache) => format.bytes(cache.bytes) },
  { title: 'Maximum', kind: 'number optional', cell: ({ maxBytes }) => (maxBytes ? format.bytes(maxBytes) : '–') },
  { title: 'Reads', kind: 'number optional', cell: (cache) => format.count(cache.hits + cache.misses) },
  { title: 'Hit rate', kind: 'number', cell: (cache) => hitRate(cache.hits, cache.misses) },
  { title: 'Evictions', kind: 'number optional', cell: (cache) => format.count(cache.evictions) },
  { kind: 'buttons', cell: (cache) => html`<${Clear} name=${cache.name} entries=${cache.entries} />` },
];

function Totals({ caches }) {
  const sum = (field) => caches.reduce((total, cache) => total + cache[field], 0);
  return html`<${Figures} items=${[
    ['Entries', format.count(sum('entries'))],
    ['Size', format.bytes(sum('bytes'))],
    ['Hit rate', hitRate(sum('hits'), sum('misses'))],
    ['Evictions', format.count(sum('evictions'))],
  ]} />`;
}

function Caches({ parameters: { prefix = session.get().caller.topics[0] } }) {
  const loaded = useLoad(() => get('/v1/caches', { prefix }), [prefix], 3000);
  return html`
    <${Heading} title="Caches" about="Sizes leave out replicas, and reads leave out the hits of near caches.">
      <${Lookup} key=${prefix} label="Name prefix" button="Filter" initial=${prefix} onSubmit=${(next) => go('caches', { prefix: next })} />
    <//>
    ${loaded.data && html`<${Totals} caches=${loaded.data.caches} />`}
    <${Card} title="By name">
      <${Loaded} from=${loaded}>${({ caches }) => html`
        <${Table} columns=${COLUMNS} rows=${caches} id=${(cache) => cache.name}>
          <${Empty} title="No caches">A cache is listed while it has entries or is being read.<//>
        <//>`}<//>
    <//>`;
}

export default {
  path: 'caches',
  title: 'Caches',
  order: 15,
  icon: 'M13 3 5 14h6l-1 7 8-11h-6z',
  allowed: () => canUseNames('monitor'),
  view: Caches,
};
