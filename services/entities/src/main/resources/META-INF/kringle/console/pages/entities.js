// The console's page for entities: how many of each type are active, and how full their mailboxes are.

import { Card, Empty, Figures, Heading, Loaded, Table, canUseNames, format, get, html, useLoad } from '../kit.js';

const COLUMNS = [
  { title: 'Type', cell: (type) => html`<strong>${type.name}</strong>` },
  { title: 'Hosts', kind: 'number optional', cell: (type) => format.count(type.hosts) },
  { title: 'Active', kind: 'number', cell: (type) => format.count(type.active) },
  { title: 'Activations', kind: 'number optional', cell: (type) => format.count(type.activations) },
  { title: 'Messages', kind: 'number', cell: (type) => format.count(type.messages) },
  { title: 'Largest mailbox', kind: 'number optional', cell: (type) => format.count(type.largestMailbox) },
];

function Totals({ types }) {
  const sum = (field) => format.count(types.reduce((total, type) => total + type[field], 0));
  return html`<${Figures} items=${[['Active', sum('active')], ['Activations', sum('activations')], ['Messages', sum('messages')]]} />`;
}

function Entities() {
  const loaded = useLoad(() => get('/v1/entities'), [], 3000);
  return html`
    <${Heading} title="Entities" about="A message counts until its entity has answered it." />
    ${loaded.data && html`<${Totals} types=${loaded.data.types} />`}
    <${Card} title="By type">
      <${Loaded} from=${loaded}>${({ types }) => html`
        <${Table} columns=${COLUMNS} rows=${types} id=${(type) => type.name}>
          <${Empty} title="No entities">A type is listed once a member or a client has registered it.<//>
        <//>`}<//>
    <//>`;
}

export default {
  path: 'entities',
  title: 'Entities',
  order: 25,
  icon: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z',
  allowed: () => canUseNames('monitor'),
  view: Entities,
};
