// The console's page for peers: how this node reaches each node that it is connected to or remembers.

import { Badge, Card, Empty, Heading, Loaded, Table, can, format, get, html, useLoad } from '../kit.js';

const TONES = { direct: 'ok', punched: 'ok', relayed: 'warn', none: '' };

const MAX_NAME_PAGES = 4;
const NAMES_MILLIS = 30_000;

/** Returns the entries of some fields on the first pages of a listing. */
async function listed(url, ...fields) {
  const pages = [await get(url, { limit: 1000 })];
  while (pages.at(-1).next && pages.length < MAX_NAME_PAGES) pages.push(await get(url, { limit: 1000, after: pages.at(-1).next }));
  return pages.flatMap((page) => fields.flatMap((field) => page[field]));
}

/** A connection knows only the id of its peer. The listings that have the names ask every member, so they are read rarely. */
async function readNames() {
  const [members, clients] = await Promise.all([listed('/v1/ring/nodes', 'nodes', 'absent'), listed('/v1/ring/clients', 'clients')]);
  return new Map([...clients.map(({ id, name }) => [id, { name, isClient: true }]), ...members.map(({ id, name }) => [id, { name }])]);
}

function Peers() {
  const { data: names } = useLoad(readNames, [], NAMES_MILLIS);
  const named = (peers) => peers
    .map((peer) => ({ ...peer, name: '', ...names?.get(peer.id) }))
    .sort((one, other) => !one.name - !other.name || one.name.localeCompare(other.name, 'en', { numeric: true }));
  const loaded = useLoad(() => get('/v1/peers'), [], 2000);
  const columns = [
    { title: 'Node', cell: ({ id, name, isClient }) => html`
      <strong>${name || format.shortId(id)}</strong>${isClient && html` <small class="muted">client</small>`}` },
    { title: 'Id', kind: 'optional', cell: (peer) => html`<code title=${peer.id}>${format.shortId(peer.id)}</code>` },
    { title: 'Path', cell: (peer) => html`<${Badge} tone=${TONES[peer.path]}>${peer.path}<//>` },
    { title: 'Round trip', kind: 'number', cell: (peer) => (peer.roundTripMillis ? `${peer.roundTripMillis.toFixed(1)} ms` : '–') },
    { title: 'Remembered', kind: 'optional', cell: (peer) => (peer.remembered ? 'yes' : '') },
    { title: 'Addresses', kind: 'optional', cell: (peer) => peer.addresses.join(', ') },
  ];
  return html`
    <${Heading} title="Peers" about="The nodes that this node is connected to or remembers." />
    <${Card} title="Connections">
      <${Loaded} from=${loaded}>${({ peers }) => html`
        <${Table} columns=${columns} rows=${named(peers)} id=${(peer) => peer.id}><${Empty} title="No peers" /><//>`}<//>
    <//>`;
}

export default {
  path: 'peers',
  title: 'Peers',
  order: 55,
  icon: 'M4 8h14l-3-3M20 16H6l3 3',
  allowed: () => can('monitor', { ring: true }),
  view: Peers,
};
