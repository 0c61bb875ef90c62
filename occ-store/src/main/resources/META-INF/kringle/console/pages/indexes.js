// The console's page for secondary indexes: their state, queries, and the records that they cannot hold.

import {
  Action, Badge, Card, Choice, Empty, Field, Form, Heading, Loaded, Pager, Table,
  can, format, get, html, link, path, request, session, useLoad, usePaging, useState,
} from '../kit.js';

const PAGE_SIZE = 50;
const COUNT_TIMEOUT_MILLIS = 300_000;
const LITERALS = { number: /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/, boolean: /^(true|false)$/ };
const NO_CONDITIONS = { equal: [], atLeast: '', atMost: '', descending: false };

const idOf = (index) => `${index.map}/${index.name}`;
const pathOf = (index) => path`/v1/indexes/${index.map}/${index.name}`;
const recordLink = (key) => html`<a href=${link('keys', { prefix: key, key })}>${key}</a>`;

/** A number keeps its digits. Other text goes as a string, so that the node says what is wrong with it. */
const valueOf = ({ type }, text) => (LITERALS[type]?.test(text) ? JSON.rawJSON(text) : text);

function queryOf({ fields }, { equal, atLeast, atMost, descending }) {
  const next = fields[equal.length];
  return {
    equal: equal.map((text, at) => valueOf(fields[at], text)),
    atLeast: next && atLeast ? valueOf(next, atLeast) : undefined,
    atMost: next && atMost ? valueOf(next, atMost) : undefined,
    descending,
  };
}

/** Offers each field once the earlier ones have values, and a range for the first one without. */
function Conditions({ index: { fields }, onSubmit }) {
  const [typed, setTyped] = useState(NO_CONDITIONS);
  const change = (part) => setTyped({ ...typed, ...part });
  const setEqual = (at, text) => change({ equal: text ? Object.assign([...typed.equal], { [at]: text }) : typed.equal.slice(0, at) });
  const next = fields[typed.equal.length];
  return html`
    <${Form} onSubmit=${() => onSubmit({ ...typed })}>
      ${fields.slice(0, typed.equal.length + 1).map((field, at) => html`
        <${Field} key=${at} label=${`${field.path} equals`} placeholder=${field.type} value=${typed.equal[at] ?? ''}
          onChange=${(text) => setEqual(at, text)} />`)}
      ${next && html`
        <${Field} label=${`${next.path} at least`} value=${typed.atLeast} onChange=${(atLeast) => change({ atLeast })} />
        <${Field} label=${`${next.path} at most`} value=${typed.atMost} onChange=${(atMost) => change({ atMost })} />`}
      <div class="actions">
        <${Choice} label="Order" options=${[[false, 'Ascending'], [true, 'Descending']]} value=${typed.descending}
          onChange=${(descending) => change({ descending })} />
        <button class="primary">Find</button>
      </div>
    <//>`;
}

function Query({ index }) {
  const [conditions, setConditions] = useState(NO_CONDITIONS);
  const paging = usePaging([JSON.stringify(conditions)]);
  const send = (more, options) => request('POST', `${pathOf(index)}/query`, { json: { ...queryOf(index, conditions), ...more }, ...options });
  const loaded = useLoad(() => send({ limit: PAGE_SIZE, after: paging.after }), [JSON.stringify(conditions), paging.after], 0);
  const columns = [
    { title: 'Key', cell: (record) => recordLink(record.key) },
    { title: 'Value', kind: 'clip', cell: (record) => html`<code>${format.preview(record)}</code>` },
  ];
  function find(typed) {
    setConditions(typed);
    loaded.reload();
  }
  return html`
    <${Card} title=${`Query ${index.name}`} actions=${html`
      <${Action} label="Count" run=${() => send({ count: true }, { timeout: COUNT_TIMEOUT_MILLIS })}
        done=${({ count }) => `Records found: ${format.count(count)}`} />`}>
      <${Conditions} index=${index} onSubmit=${find} />
      <${Loaded} from=${loaded}>${({ records, next }) => html`
        <${Table} columns=${columns} rows=${records} id=${(record) => record.key}>
          <${Empty} title="No records">A record that lacks a field is not in the index.<//>
        <//>
        <${Pager} paging=${paging} next=${next} />`}<//>
    <//>`;
}

function Mismatches({ index }) {
  const paging = usePaging([]);
  const loaded = useLoad(() => get(`${pathOf(index)}/mismatches`, { after: paging.after }), [paging.after, index.mismatches], 0);
  const columns = [
    { title: 'Key', cell: ({ key }) => recordLink(`${index.map}/${key}`) },
    { title: 'Reason', cell: ({ reason }) => reason },
  ];
  return html`
    <${Card} title="Records that no query finds">
      <${Loaded} from=${loaded}>${({ mismatches, next }) => html`
        <${Table} columns=${columns} rows=${mismatches} id=${({ key }) => key} />
        <${Pager} paging=${paging} next=${next} />`}<//>
    <//>`;
}

function IndexesPage({ parameters: { index: selected } }) {
  const loaded = useLoad(() => get('/v1/indexes'), [], 10_000);
  const drop = (index) => request('DELETE', pathOf(index)).finally(loaded.reload);
  const columns = [
    { title: 'Map', cell: (index) => index.map },
    { title: 'Index', cell: (index) => html`<a href=${link('indexes', { index: idOf(index) })}>${index.name}</a>` },
    { title: 'Fields', kind: 'optional', cell: ({ fields }) => fields.map((field) => `${field.path} (${field.type})`).join(', ') },
    {
      title: 'State',
      cell: (index) => (index.complete
        ? html`<${Badge} tone="ok">complete<//>`
        : html`<${Badge} tone="warn">building<//> ${format.plural(index.examined, 'record')} read`),
    },
    { title: 'Mismatches', kind: 'number', cell: (index) => format.count(index.mismatches) },
  ];
  const index = loaded.data?.indexes.find((each) => idOf(each) === selected);
  return html`
    <${Heading} title="Indexes" about="A mismatch is a record whose field has the wrong type.">
      ${index && can('write', { key: `${index.map}/` }) && html`
        <${Action} label="Drop" run=${() => drop(index)} done="Dropped."
          ask=${{ title: `Drop the index ${index.name}?`, text: `Its queries will fail. The records of ${index.map} stay.` }} />`}
    <//>
    <${Card} title="By map">
      <${Loaded} from=${loaded}>${({ indexes }) => html`
        <${Table} columns=${columns} rows=${indexes} id=${idOf} selected=${selected}>
          <${Empty} title="No indexes">An index is listed once an application or the command line has declared it.<//>
        <//>`}<//>
    <//>
    ${index?.complete && html`<${Query} key=${selected} index=${index} />`}
    ${index?.mismatches > 0 && html`<${Mismatches} key=${`${selected}/mismatches`} index=${index} />`}`;
}

export default {
  path: 'indexes',
  title: 'Indexes',
  order: 11,
  icon: 'M4 6h16M4 12h11M4 18h6',
  allowed: () => can('read') && session.get().caller.keys.length > 0,
  view: IndexesPage,
};
