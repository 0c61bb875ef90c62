// The console's page for sagas: their states and steps, and the operator's choices for a stuck one.

import {
  Action, Badge, Card, Choice, Details, Empty, Facts, Figures, Heading, Loaded, Lookup, Pager, Payload, Table,
  can, canUseNames, format, get, go, html, link, path, request, useLoad, usePaging,
} from '../kit.js';

const PAGE_SIZE = 25;
const STATES = [
  ['running', 'Running'], ['compensating', 'Compensating'], ['stuck', 'Stuck'],
  ['completed', 'Completed'], ['compensated', 'Compensated'],
];
const TONES = { running: 'info', compensating: 'warn', compensated: 'warn', stuck: 'bad', failed: 'bad', completed: 'ok', done: 'ok' };

const State = ({ state }) => html`<${Badge} tone=${TONES[state]}>${state}<//>`;

const isAlarming = (state, counts) => state === 'stuck' && counts.stuck > 0;

function Saga({ name, id, close }) {
  const url = () => path`/v1/sagas/${name}/${id}`;
  return html`
    <${Details} title=${id} close=${close}>
      <${Loaded} from=${useLoad(() => get(url()), [name, id])}>${(saga) => html`
        <div class="fields">
          <${Facts} items=${[
            ['State', html`<${State} state=${saga.state} />`],
            ['Age', format.duration(saga.ageMillis)],
            ['Failure', saga.failure],
            ['Reason', saga.reason],
            ...format.headers(saga.headers),
          ]} />
          ${saga.state === 'stuck' && can('admin', { name }) && html`
            <div class="actions">
              <${Action} label="Retry compensation" kind="primary" run=${() => request('POST', `${url()}/retry`)}
                done="The compensation will run again." />
              <${Action} label="Skip compensation" run=${() => request('POST', `${url()}/skip`)} done="The compensation is skipped."
                ask=${{ title: `Skip the stuck compensation of ${id}?`, text: 'The effect of the step will remain, unless you undo it by hand.' }} />
            </div>`}
          <h3>Steps</h3>
          <ol class="steps">
            ${saga.steps.map((step) => html`
              <li class=${TONES[step.state]}>
                <span class="actions"><strong>${step.step}</strong><${State} state=${step.state} /></span>
                ${(step.result?.value || step.result?.base64) && html`<${Payload} ...${step.result} />`}
              </li>`)}
          </ol>
          <h3>Input</h3>
          <${Payload} ...${saga.input} />
        </div>`}<//>
    <//>`;
}

function Sagas({ name, state = '', id }) {
  const paging = usePaging([name, state]);
  const query = { state, after: paging.after, limit: PAGE_SIZE };
  const loaded = useLoad(() => get(path`/v1/sagas/${name}`, query), [name, state, paging.after]);
  const counts = loaded.data?.counts;
  const done = ({ steps }) => steps.filter((step) => step.state === 'done').length;
  const columns = [
    { title: 'Id', cell: (saga) => html`<a href=${link('sagas', { name, state, id: saga.id })}>${saga.id}</a>` },
    { title: 'State', cell: (saga) => html`<${State} state=${saga.state} />` },
    { title: 'Steps done', kind: 'number optional', cell: (saga) => `${done(saga)} of ${saga.steps.length}` },
    { title: 'Age', kind: 'number', cell: (saga) => format.duration(saga.ageMillis) },
    { title: 'Reason', kind: 'clip optional', cell: (saga) => saga.reason || saga.failure },
  ];
  const filter = html`<${Choice} label="State" options=${[['', 'All'], ...STATES]} value=${state} onChange=${(next) => go('sagas', { name, state: next })} />`;
  return html`
    <${Heading} title=${name} parent=${{ title: 'Sagas', href: link('sagas') }}>
      <${Lookup} label="Saga id" button="Open" required onSubmit=${(next) => go('sagas', { name, state, id: next })} />
    <//>
    ${counts && html`<${Figures} items=${STATES.map(([each, label]) => [label, format.count(counts[each]), isAlarming(each, counts) ? 'bad' : ''])} />`}
    <div class="split">
      <${Card} title="Sagas" actions=${filter}>
        <${Loaded} from=${loaded}>${({ sagas }) => html`
          <${Table} columns=${columns} rows=${sagas} id=${(saga) => saga.id} selected=${id}><${Empty} title="No ${state} sagas" /><//>
          <${Pager} paging=${paging} next=${sagas.length === PAGE_SIZE && sagas.at(-1).id} />`}<//>
      <//>
      ${id && html`<${Saga} name=${name} id=${id} close=${link('sagas', { name, state })} />`}
    </div>`;
}

/** Each name has its own leader. A name whose leader does not respond is listed without counts. */
async function readNames(start) {
  const { names } = await get('/v1/sagas');
  const countsOf = async (name) => (await get(path`/v1/sagas/${name}`, { limit: 1 })).counts;
  const end = start + PAGE_SIZE;
  const rows = names.slice(start, end).map(async (name) => ({ name, counts: await countsOf(name).catch(() => undefined) }));
  return { rows: await Promise.all(rows), next: end < names.length && end };
}

function Names() {
  const paging = usePaging([]);
  const count = (state) => ({ name, counts }) => {
    if (!counts?.[state]) return counts ? 0 : '–';
    const text = format.count(counts[state]);
    return html`<a href=${link('sagas', { name, state })}>${isAlarming(state, counts) ? html`<${Badge} tone="bad">${text}<//>` : text}</a>`;
  };
  const columns = [
    { title: 'Name', cell: ({ name }) => html`<a href=${link('sagas', { name })}>${name}</a>` },
    ...STATES.map(([state, title]) => ({ title, kind: state.startsWith('compensat') ? 'number optional' : 'number', cell: count(state) })),
  ];
  return html`
    <${Heading} title="Sagas" about="Series of steps that are either completed or compensated." />
    <${Card} title="All names">
      <${Loaded} from=${useLoad(() => readNames(paging.after ?? 0), [paging.after], 5000)}>${({ rows, next }) => html`
        <${Table} columns=${columns} rows=${rows} id=${({ name }) => name}>
          <${Empty} title="No sagas">A name appears here once a saga has been started under it.<//>
        <//>
        <${Pager} paging=${paging} next=${next} />`}<//>
    <//>`;
}

export default {
  path: 'sagas',
  title: 'Sagas',
  order: 50,
  icon: 'M6 3a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5zM18 16a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5zM9 5.5h7a3.25 3.25 0 0 1 0 6.5H8a3.25 3.25 0 0 0 0 6.5h7',
  allowed: () => canUseNames('read'),
  view: ({ parameters: { name, state, id } }) => (name ? html`<${Sagas} name=${name} state=${state} id=${id} />` : html`<${Names} />`),
};
