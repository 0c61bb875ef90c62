// The console's page for hosts: which processes run each service and each type of entity.

import { Card, Empty, Heading, Loaded, Table, can, format, get, html, useLoad } from '../kit.js';

const COLUMNS = [
  { title: 'Host', cell: (host) => html`<strong>${host.name}</strong>` },
  { title: 'Id', kind: 'optional', cell: (host) => html`<code title=${host.id}>${format.shortId(host.id)}</code>` },
  { title: 'Role', cell: (host) => (host.client ? 'client' : 'member') },
  { title: 'Version', cell: (host) => host.version },
];

function Hosted({ hosted }) {
  const kind = hosted.kind === 'service' ? 'Service' : 'Entity type';
  return html`
    <${Card} title=${`${kind} ${hosted.name}: ${format.plural(hosted.count, 'host')}`}>
      <${Table} columns=${COLUMNS} rows=${hosted.hosts} id=${(host) => host.id} />
    <//>`;
}

function Hosts() {
  const loaded = useLoad(() => get('/v1/ring/hosts'), [], 5000);
  return html`
    <${Heading} title="Hosts" about="The processes that run the code of services and entities." />
    <${Loaded} from=${loaded}>${({ names }) => html`
      <div class="stack">
        ${names.map((hosted) => html`<${Hosted} key=${`${hosted.kind} ${hosted.name}`} hosted=${hosted} />`)}
        ${names.length === 0 && html`
          <${Card}><${Empty} title="No hosts">A member or a client is listed once it has registered a service or an entity.<//><//>`}
      </div>`}<//>`;
}

export default {
  path: 'hosts',
  title: 'Hosts',
  order: 6,
  icon: 'M4 5h16v5H4zM4 14h16v5H4zM8 7.5h.01M8 16.5h.01',
  allowed: () => can('monitor', { ring: true }),
  view: Hosts,
};
