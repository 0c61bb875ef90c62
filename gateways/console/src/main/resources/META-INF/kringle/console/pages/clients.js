// The console's page for clients: how many use each token and version, and their names.

import { Card, Empty, Heading, Loaded, Notice, Pager, Table, can, format, get, html, link, useLoad, usePaging } from '../kit.js';

const PAGE_SIZE = 50;

const VERSION = { title: 'Version', cell: (row) => row.version };
const CREDENTIAL = {
  title: 'Credential',
  cell: ({ credential }) => (credential
    ? html`<a href=${link('clients', { credential: credential.id })}>${credential.name}</a> <code class="muted">${credential.id}</code>`
    : '–'),
};

function Clients({ parameters: { credential } }) {
  const paging = usePaging([credential]);
  // Each listing asks every member for all its clients.
  const loaded = useLoad(() => get('/v1/ring/clients', { credential, after: paging.after, limit: PAGE_SIZE }), [credential, paging.after], 5000);
  const groups = [CREDENTIAL, VERSION, { title: 'Clients', kind: 'number', cell: (group) => format.count(group.count) }];
  const clients = [
    { title: 'Name', cell: (client) => html`<strong>${client.name}</strong>` },
    { title: 'Id', kind: 'optional', cell: (client) => html`<code title=${client.id}>${format.shortId(client.id)}</code>` },
    VERSION,
    CREDENTIAL,
  ];
  return html`
    <${Heading} title=${credential ? `Token ${credential}` : 'Clients'} parent=${credential && { title: 'Clients', href: link('clients') }}
      about=${loaded.data && format.plural(loaded.data.total, 'client')} />
    <${Loaded} from=${loaded}>${(page) => html`
      <div class="stack">
        ${page.partial && html`<${Notice} tone="warn">Clients may be missing, because not all members responded.<//>`}
        ${page.total > 0 && html`
          <${Card} title="By credential and version">
            <${Table} columns=${groups} rows=${page.groups} id=${(group) => `${group.credential?.id} ${group.version}`} />
          <//>`}
        <${Card} title="By name">
          <${Table} columns=${clients} rows=${page.clients} id=${(client) => client.id}>
            <${Empty} title="No clients">A client uses the ring without storing any of its data.<//>
          <//>
          <${Pager} paging=${paging} next=${page.next} />
        <//>
      </div>`}<//>`;
}

export default {
  path: 'clients',
  title: 'Clients',
  order: 5,
  icon: 'M4 5h16v11H4zM9 20h6M12 16v4',
  allowed: () => can('monitor', { ring: true }),
  view: Clients,
};
