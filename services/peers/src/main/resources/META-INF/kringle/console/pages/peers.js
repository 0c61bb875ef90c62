// The console's page for peers: how this node reaches each node that it is connected to or remembers.

import { Badge, Card, Empty, Heading, Loaded, Table, can, format, get, html, useLoad } from '../kit.js';

const TONES = { direct: 'ok', punched: 'ok', relayed: 'warn', none: '' };

function Peers() {
  const loaded = useLoad(() => get('/v1/peers'), [], 2000);
  const columns = [
    { title: 'Node', cell: (peer) => html`<code title=${peer.id}>${format.shortId(peer.id)}</code>` },
    { title: 'Path', cell: (peer) => html`<${Badge} tone=${TONES[peer.path]}>${peer.path}<//>` },
    { title: 'Round trip', kind: 'number', cell: (peer) => (peer.roundTripMillis ? `${peer.roundTripMillis.toFixed(1)} ms` : '') },
    { title: 'Remembered', cell: (peer) => (peer.remembered ? 'yes' : '') },
    { title: 'Addresses', kind: 'optional', cell: (peer) => peer.addresses.join(', ') },
  ];
  return html`
    <${Heading} title="Peers" about="The nodes that this node is connected to or remembers." />
    <${Card} title="Connections">
      <${Loaded} from=${loaded}>${({ peers }) => html`
        <${Table} columns=${columns} rows=${peers} id=${(peer) => peer.id}><${Empty} title="No peers" /><//>`}<//>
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
