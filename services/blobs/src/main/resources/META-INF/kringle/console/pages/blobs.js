// The console's page for blobs: their list, and the pieces of one blob as they reach each node.

import {
  Action, Badge, Card, Empty, Facts, Figures, Heading, Loaded, Lookup, Pager, Table,
  can, format, get, go, html, link, path, request, useLoad, usePaging,
} from '../kit.js';

const PAGE_SIZE = 50;
const MAX_CELLS = 256;

const label = (blob) => blob.names.join(', ') || format.shortId(blob.id);

/** Draws a node's pieces from left to right. A cell stands for a run of pieces, and fills up as they arrive. */
function Pieces({ copy, total }) {
  const bits = format.decode({ base64: copy.bitmap });
  const cells = Math.min(total, MAX_CELLS);
  let shape = '';
  for (let cell = 0; cell < cells; cell++) {
    const [from, to] = [cell, cell + 1].map((edge) => Math.floor((edge * total) / cells));
    let present = 0;
    for (let piece = from; piece < to; piece++) present += (bits[piece >> 3] >> (piece & 7)) & 1;
    if (present > 0) shape += `M${cell} 1h1v-${(present / (to - from)).toFixed(2)}h-1z`;
  }
  return html`
    <svg class="strip ${copy.pieces === total ? 'ok' : 'info'}" viewBox="0 0 ${cells || 1} 1" preserveAspectRatio="none"
      role="img" aria-label="${copy.pieces} of ${format.plural(total, 'piece')}"><path d=${shape} /></svg>`;
}

function Copies({ blob, nodes }) {
  const complete = nodes.filter((copy) => copy.pieces === blob.pieces);
  const durable = complete.filter((copy) => copy.durable).length;
  const columns = [
    { title: 'Node', cell: (copy) => html`<span title=${copy.node}>${copy.name || format.shortId(copy.node)}</span>` },
    { title: 'Copy', kind: 'optional', cell: (copy) => html`
      <${Badge} tone=${copy.durable ? 'ok' : ''}>${copy.durable ? 'durable' : 'cache'}${copy.pinned && ', pinned'}<//>` },
    { title: 'Pieces', kind: 'wide', cell: (copy) => html`<${Pieces} copy=${copy} total=${blob.pieces} />` },
    { title: 'Done', kind: 'number', cell: (copy) => `${blob.pieces ? Math.floor((100 * copy.pieces) / blob.pieces) : 100}%` },
  ];
  // A fixed order, so that a row stays in place while it fills.
  const rows = nodes.toSorted((a, b) => b.durable - a.durable || a.name.localeCompare(b.name) || a.node.localeCompare(b.node));
  return html`
    <${Figures} items=${[
      ['Size', format.bytes(blob.length)],
      ['Pieces', format.count(blob.pieces)],
      ['Durable copies', `${durable} of ${blob.wantedCopies}`, durable < blob.wantedCopies ? 'warn' : ''],
      ['Complete', format.count(complete.length)],
      ['Partial', format.count(nodes.length - complete.length)],
    ]} />
    <${Card} title="Nodes">
      <${Table} columns=${columns} rows=${rows} id=${(copy) => copy.node}><${Empty} title="No reachable node has this blob" /><//>
    <//>
    <${Card} title="Description">
      <div class="fields">
        <${Facts} items=${[['Id', html`<code>${blob.id}</code>`], ['Names', blob.names.join(', ')], ['Created', format.relative(blob.created)]]} />
      </div>
    <//>`;
}

function BlobPage({ blob }) {
  const loaded = useLoad(() => get(path`/v1/blobs/${blob}/status`), [blob], 1000);
  const shown = loaded.data?.blob;
  const remove = () => request('DELETE', path`/v1/blobs/${shown.id}`).then(() => go('blobs'));
  return html`
    <${Heading} title=${shown ? label(shown) : blob} parent=${{ title: 'Blobs', href: link('blobs') }}>
      ${shown && can('write', { ring: true }) && html`
        <${Action} label="Delete" run=${remove} done="The blob is deleted."
          ask=${{ title: `Delete ${label(shown)}?`, text: `${['All its copies, even pinned ones, will be lost', ...shown.names].join(', and the name ')}.` }} />`}
    <//>
    <${Loaded} from=${loaded}>${(status) => html`<${Copies} ...${status} />`}<//>`;
}

function Blobs() {
  const paging = usePaging([]);
  const loaded = useLoad(() => get('/v1/blobs', { after: paging.after, limit: PAGE_SIZE }), [paging.after], 5000);
  const columns = [
    { title: 'Blob', cell: (blob) => html`<a href=${link('blobs', { blob: blob.id })}>${label(blob)}</a>` },
    { title: 'Id', kind: 'optional', cell: (blob) => html`<code>${format.shortId(blob.id)}</code>` },
    { title: 'Size', kind: 'number', cell: (blob) => format.bytes(blob.length) },
    { title: 'Copies', kind: 'number optional', cell: (blob) => `${blob.copies} of ${blob.wantedCopies}` },
    { title: 'Created', kind: 'number', cell: (blob) => format.relative(blob.created) },
  ];
  return html`
    <${Heading} title="Blobs" about="Large files that nodes fetch from each other in pieces.">
      <${Lookup} label="Name or id" button="Open" required onSubmit=${(blob) => go('blobs', { blob })} />
    <//>
    <${Card} title="All blobs">
      <${Loaded} from=${loaded}>${({ blobs, next }) => html`
        <${Table} columns=${columns} rows=${blobs} id=${(blob) => blob.id}>
          <${Empty} title="No blobs">Store one with <code>kringle blob put FILE</code>.<//>
        <//>
        <${Pager} paging=${paging} next=${next} />`}<//>
    <//>`;
}

export default {
  path: 'blobs',
  title: 'Blobs',
  order: 60,
  icon: 'M12 3l8 4.5v9L12 21l-8-4.5v-9zM4 7.5l8 4.5 8-4.5M12 12v9',
  allowed: () => can('read', { ring: true }),
  view: ({ parameters: { blob } }) => (blob ? html`<${BlobPage} blob=${blob} />` : html`<${Blobs} />`),
};
