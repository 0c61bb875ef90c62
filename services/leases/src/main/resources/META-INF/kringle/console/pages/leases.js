// The console's page for leases, pools and singletons: who holds what, and who waits.

import {
  Action, Badge, Card, Empty, Figures, Heading, Loaded, Lookup, Pager, Table,
  can, canUseNames, format, get, go, html, link, path, request, session, useLoad, usePaging,
} from '../kit.js';

const PAGE_SIZE = 50;

/** Loads a paged list. Returns the current page, and a function that renders one of its fields as a table. */
function usePages(url, query, inputs) {
  const paging = usePaging(inputs);
  const loaded = useLoad(() => get(url(), { ...query, after: paging.after, limit: PAGE_SIZE }), [...inputs, paging.after], 3000);
  const table = (field, columns, id, empty) => html`
    <${Loaded} from=${loaded}>${(page) => html`
      <${Table} columns=${columns} rows=${page[field]} id=${id}>${empty}<//>
      <${Pager} paging=${paging} next=${page.next} />`}<//>`;
  return { page: loaded.data, table };
}

/** The fencing token in the request ensures that a later holder is not affected. */
function Revoke({ lease: { name, holder, token, revoked } }) {
  if (revoked) return html`<${Badge} tone="warn">revoked<//>`;
  return can('admin', { name }) && html`
    <${Action} key=${token} label="Revoke" run=${() => request('POST', path`/v1/leases/${name}/${token}/revoke`)} done="The lease is revoked."
      ask=${{ title: `Revoke ${name}?`, text: `${holder} will lose the lease, and the next waiter will get it.` }} />`;
}

/** A holder chooses its own name, so a client is shown with the credential that a member has verified. */
function Holder({ holder, node, client }) {
  const facts = client && [
    client.name === holder ? 'client' : `client ${client.name}`,
    `version ${client.version}`,
    client.credential && `credential ${client.credential.name} ${client.credential.id}`,
  ];
  return html`<span title="Node ${node}">${holder}</span>${facts && html`<br /><small class="muted">${facts.filter(Boolean).join(', ')}</small>`}`;
}

/** The columns that describe the lease of a row, if it has one. */
function holderColumns(leaseOf) {
  const held = (cell) => (row) => leaseOf(row) && cell(leaseOf(row));
  return [
    { title: 'Holder', cell: held((lease) => html`<${Holder} ...${lease} />`) },
    { title: 'Fencing token', kind: 'number optional', cell: held((lease) => html`<code>${lease.token}</code>`) },
    { title: 'Held for', kind: 'number optional', cell: held((lease) => format.duration(lease.ageMillis)) },
    { title: 'Time to live', kind: 'number optional', cell: held((lease) => format.duration(lease.ttlMillis)) },
  ];
}

function Pool({ pool }) {
  const { page, table } = usePages(() => path`/v1/pools/${pool}`, {}, [pool]);
  const state = ({ removed, lease }) => (removed ? ['warn', 'removed'] : lease ? ['info', 'held'] : ['ok', 'free']);
  const columns = [
    { title: 'Resource', cell: (row) => html`<strong>${row.resource}</strong>` },
    { title: 'State', cell: (row) => html`<${Badge} tone=${state(row)[0]}>${state(row)[1]}<//>` },
    ...holderColumns((row) => row.lease),
    { kind: 'buttons', cell: ({ lease }) => lease && html`<${Revoke} lease=${lease} />` },
  ];
  return html`
    <${Heading} title=${pool} parent=${{ title: 'Leases', href: link('leases') }} about="A pool of resources" />
    ${page && html`<${Figures} items=${[['Resources', page.size], ['Free', page.free], ['Waiters', page.waiters]]} />`}
    <${Card} title="Resources">
      ${table('resources', columns, (row) => row.resource, html`<${Empty} title="No resources" />`)}
    <//>`;
}

function Overview({ prefix }) {
  const leases = usePages(() => '/v1/leases', { prefix }, [prefix]);
  const pools = usePages(() => '/v1/pools', { prefix }, [prefix]);
  const singletons = usePages(() => '/v1/singletons', { prefix }, [prefix]);
  const columns = [
    { title: 'Lease', cell: (lease) => html`<strong>${lease.name}</strong>` },
    ...holderColumns((lease) => lease),
    { title: 'Waiters', kind: 'number optional', cell: (lease) => lease.waiters },
    { kind: 'buttons', cell: (lease) => html`<${Revoke} lease=${lease} />` },
  ];
  const slotColumns = [
    { title: 'Singleton', cell: (slot) => html`<strong>${slot.singleton}</strong> <small class="muted">slot ${slot.index}</small>` },
    { title: 'State', cell: ({ lease }) => html`<${Badge} tone=${lease ? 'ok' : 'warn'}>${lease ? 'running' : 'empty'}<//>` },
    ...holderColumns((slot) => slot.lease),
    { title: 'Candidates', kind: 'number optional', cell: (slot) => slot.candidates },
  ];
  const poolColumns = [{ title: 'Pool', cell: (pool) => html`<a href=${link('leases', { pool })}>${pool}</a>` }];
  return html`
    <${Heading} title="Leases" about="Names and resources that have one owner at a time.">
      <${Lookup} key=${prefix} label="Name prefix" button="Filter" initial=${prefix} onSubmit=${(next) => go('leases', { prefix: next })} />
    <//>
    <${Card} title="Held leases">
      ${leases.table('leases', columns, (lease) => lease.name, html`
        <${Empty} title="No leases">A lease is listed while it has a holder.<//>`)}
    <//>
    <${Card} title="Singletons">
      ${singletons.table('slots', slotColumns, (slot) => `${slot.index} ${slot.singleton}`, html`
        <${Empty} title="No singletons">A singleton is a job that runs on a fixed number of nodes.<//>`)}
    <//>
    <${Card} title="Pools">
      ${pools.table('pools', poolColumns, (pool) => pool, html`
        <${Empty} title="No pools">A pool leases any free one of its resources.<//>`)}
    <//>`;
}

export default {
  path: 'leases',
  title: 'Leases',
  order: 40,
  icon: 'M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4M12 15v2',
  allowed: () => canUseNames('monitor'),
  view: ({ parameters: { pool, prefix = session.get().caller.topics[0] } }) =>
    (pool ? html`<${Pool} pool=${pool} />` : html`<${Overview} prefix=${prefix} />`),
};
