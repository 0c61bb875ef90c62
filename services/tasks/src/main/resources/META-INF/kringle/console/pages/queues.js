// The console's page for task queues: their counts, why tasks wait, dead tasks and schedules.

import {
  Action, Badge, Card, Choice, Details, Empty, Facts, Figures, Heading, Loaded, Lookup, Notice, Pager, Payload, Table,
  can, canUseNames, format, get, go, html, link, path, request, useLoad, usePaging,
} from '../kit.js';

const PAGE_SIZE = 25;
const KINDS = [['open', 'Open'], ['dead', 'Dead'], ['ended', 'Ended']];
const TASK_TONES = { running: 'info', done: 'ok', dead: 'bad', expired: 'warn' };

function QueueState({ queue: { paused, waiting, running, nodes } }) {
  if (paused) return html`<${Badge} tone="warn">paused<//>`;
  if (waiting > 0 && nodes === 0) return html`<${Badge} tone="warn">no worker<//>`;
  return waiting + running > 0 ? html`<${Badge} tone="ok">active<//>` : html`<${Badge}>idle<//>`;
}

const TaskState = ({ task }) => html`<${Badge} tone=${TASK_TONES[task.state]}>${task.state}<//>`;

/** The schedules of one queue, or of all queues. */
function Schedules({ queue }) {
  const loaded = useLoad(() => get(queue ? path`/v1/queues/${queue}/schedules` : '/v1/schedules'), [queue], 5000);
  const url = (row) => path`/v1/queues/${row.queue}/schedules/${row.schedule}`;
  const columns = [
    { title: 'Schedule', cell: (row) => html`<strong>${row.schedule}</strong>` },
    !queue && { title: 'Queue', kind: 'optional', cell: (row) => html`<a href=${link('queues', { queue: row.queue })}>${row.queue}</a>` },
    { title: 'Times', kind: 'optional', cell: (row) => html`<code>${row.times}</code>` },
    { title: 'Next', cell: (row) => (row.paused ? html`<${Badge} tone="warn">paused<//>`
      : html`<span title=${row.next}>${row.next ? format.relative(row.next) : 'never'}</span>`) },
    { title: 'Added', kind: 'number optional', cell: (row) => format.count(row.added) },
    { title: 'Skipped', kind: 'number optional', cell: (row) => format.count(row.skipped) },
    { title: 'Note', kind: 'optional', cell: (row) => html`<span class="muted">${row.reason}</span>` },
    { kind: 'buttons', cell: (row) => can('publish', { name: row.queue }) && html`
      <${Action} label=${row.paused ? 'Resume' : 'Pause'} run=${() => request(row.paused ? 'DELETE' : 'PUT', `${url(row)}/pause`)} />
      <${Action} label="Delete" run=${() => request('DELETE', url(row))} done="The schedule is deleted."
        ask=${{ title: `Delete the schedule ${row.schedule}?`, text: 'It will add no further tasks.' }} />` },
  ];
  return html`
    <${Card} title="Schedules">
      <${Loaded} from=${loaded}>${({ schedules }) => html`
        <${Table} columns=${columns} rows=${schedules} id=${(row) => JSON.stringify([row.queue, row.schedule])}>
          <${Empty} title="No schedules">A schedule adds a task at intervals or by a cron expression.<//>
        <//>`}<//>
    <//>`;
}

function Task({ queue, id, close }) {
  const loaded = useLoad(() => get(path`/v1/queues/${queue}/tasks/${id}`), [queue, id]);
  return html`
    <${Details} title="Task" close=${close}>
      <${Loaded} from=${loaded}>${(task) => html`
        <div class="fields">
          <${Facts} items=${[
            ['Id', html`<code>${task.id}</code>`],
            ['State', html`<${TaskState} task=${task} />`],
            ['Attempt', `${task.attempt} of ${task.maxAttempts}`],
            ['Reason', task.reason],
            ['Enqueued', task.enqueued],
            [['waiting', 'running'].includes(task.state) ? 'Last failure' : 'Ended', task.ended],
            ['Worker', task.worker],
            ...format.headers(task.headers),
          ]} />
          ${(task.body ?? task.result) && html`
            <h3>${task.state === 'done' ? 'Result' : 'Body'}</h3>
            <${Payload} ...${task.body ?? task.result} />`}
        </div>`}<//>
    <//>`;
}

const countTasks = async (queue, state) => format.plural((await get(path`/v1/queues/${queue}`))[state], `${state} task`);

function TaskActions({ queue, task }) {
  const url = (kind) => path`/v1/queues/${queue}/${kind}/${task.id}`;
  if (task.state === 'dead') {
    return html`
      <${Action} label="Retry" run=${() => request('POST', `${url('tasks')}/retry`)} done="The task will run again." />
      <${Action} label="Remove" run=${() => request('DELETE', url('dead'))} done="The task is removed."
        ask=${{ title: `Remove the dead task ${task.id}?`, text: 'It can no longer be retried.' }} />`;
  }
  return ['waiting', 'running'].includes(task.state) && html`
    <${Action} label="Cancel task" run=${() => request('DELETE', url('tasks'))} done="The task is cancelled."
      ask=${{ title: `Cancel the task ${task.id}?`, text: 'It will not be attempted again.' }} />`;
}

function Tasks({ queue, kind, selected }) {
  const paging = usePaging([queue, kind]);
  const query = { kind, after: paging.after, limit: PAGE_SIZE };
  const loaded = useLoad(() => get(path`/v1/queues/${queue}/tasks`, query), [queue, kind, paging.after]);
  const mayChange = can('publish', { name: queue });
  const columns = [
    { title: 'Task', cell: (task) => html`<a href=${link('queues', { queue, kind, task: task.id })}><code>…${task.id.slice(-10)}</code></a>` },
    { title: 'State', cell: (task) => html`<${TaskState} task=${task} />` },
    { title: 'Attempt', kind: 'number optional', cell: (task) => `${task.attempt} of ${task.maxAttempts}` },
    { title: kind === 'open' ? 'Enqueued' : 'Ended', kind: 'optional', cell: (task) => {
      const time = kind === 'open' ? task.enqueued : task.ended;
      return html`<span title=${time}>${format.relative(time)}</span>`;
    } },
    { title: 'Reason', kind: 'clip optional', cell: (task) => task.reason },
    mayChange && { kind: 'buttons', cell: (task) => html`<${TaskActions} queue=${queue} task=${task} />` },
  ];
  const actions = html`
    ${mayChange && kind === 'dead' && loaded.data?.tasks.length > 0 && html`
      <${Action} label="Retry all" kind="" run=${() => request('POST', path`/v1/queues/${queue}/dead:retry`)}
        done=${({ retried }) => `${format.plural(retried, 'task')} will run again.`}
        ask=${async () => ({ title: `Retry ${await countTasks(queue, 'dead')}?`, text: `Every dead task of ${queue} will run again.` })} />`}
    <${Choice} label="Kind of tasks" options=${KINDS} value=${kind} onChange=${(next) => go('queues', { queue, kind: next })} />`;
  return html`
    <${Card} title="Tasks" actions=${actions}>
      <${Loaded} from=${loaded}>${({ tasks }) => html`
        <${Table} columns=${columns} rows=${tasks} id=${(task) => task.id} selected=${selected}>
          <${Empty} title="No ${kind} tasks" />
        <//>
        <${Pager} paging=${paging} next=${tasks.length === PAGE_SIZE && tasks.at(-1).id} />`}<//>
    <//>`;
}

function Queue({ queue, kind = 'open', task }) {
  const loaded = useLoad(() => get(path`/v1/queues/${queue}`), [queue]);
  const status = loaded.data;
  const about = status && [
    format.plural(status.partitions, 'partition'),
    status.limits?.running && `at most ${status.limits.running} running`,
    status.limits?.rate && `at most ${status.limits.rate}`,
  ].filter(Boolean).join(', ');
  return html`
    <${Heading} title=${queue} parent=${{ title: 'Queues', href: link('queues') }} about=${about}>
      ${status && can('admin', { name: queue }) && html`
        <${Action} label=${status.paused ? 'Resume queue' : 'Pause queue'}
          run=${() => request(status.paused ? 'DELETE' : 'PUT', path`/v1/queues/${queue}/pause`)} />
        <${Action} label="Purge" run=${() => request('POST', path`/v1/queues/${queue}/purge`)}
          done=${({ removed }) => `Removed ${format.plural(removed, 'task')}.`}
          ask=${async () => ({ title: `Purge ${queue}?`, text: `Its ${await countTasks(queue, 'waiting')} will be removed, and will never run.` })} />`}
    <//>
    <${Loaded} from=${loaded}>${() => html`
      <${Figures} items=${[
        ['Waiting', format.count(status.waiting)],
        ['Running', format.count(status.running)],
        ['Dead', format.count(status.dead), status.dead > 0 ? 'bad' : ''],
        ['Oldest due', status.oldestMillis > 0 ? format.duration(status.oldestMillis) : '–'],
        ['Worker nodes', status.nodes],
      ]} />
      ${status.reason && html`<${Notice}><span><strong>Why tasks wait:</strong> ${status.reason}</span><//>`}
      <div class="split">
        <${Tasks} queue=${queue} kind=${kind} selected=${task} />
        ${task && html`<${Task} key=${task} queue=${queue} id=${task} close=${link('queues', { queue, kind })} />`}
      </div>
      <${Schedules} queue=${queue} />`}<//>`;
}

function QueueList() {
  const open = (row, text, kind) => (can('read') ? html`<a href=${link('queues', { queue: row.queue, kind })}>${text}</a>` : text);
  const columns = [
    { title: 'Queue', cell: (row) => open(row, row.queue) },
    { title: 'State', cell: (row) => html`<${QueueState} queue=${row} />` },
    { title: 'Waiting', kind: 'number', cell: (row) => format.count(row.waiting) },
    { title: 'Running', kind: 'number optional', cell: (row) => format.count(row.running) },
    { title: 'Dead', kind: 'number', cell: (row) => (row.dead ? open(row, html`<${Badge} tone="bad">${format.count(row.dead)}<//>`, 'dead') : 0) },
    { title: 'Oldest due', kind: 'number optional', cell: (row) => (row.oldestMillis > 0 ? format.duration(row.oldestMillis) : '–') },
    { title: 'Why tasks wait', kind: 'wrap optional', cell: (row) => row.reason },
  ];
  return html`
    <${Card} title="All queues">
      <${Loaded} from=${useLoad(() => get('/v1/queues'), [], 3000)}>${({ queues }) => html`
        <${Table} columns=${columns} rows=${queues} id=${(row) => row.queue}>
          <${Empty} title="No queues">A queue appears here with its first task or worker.<//>
        <//>`}<//>
    <//>
    <${Schedules} />`;
}

function QueuesPage({ parameters }) {
  if (parameters.queue) return html`<${Queue} queue=${parameters.queue} kind=${parameters.kind} task=${parameters.task} />`;
  return html`
    <${Heading} title="Queues" about="Tasks that wait, run or have failed, and the schedules that add them.">
      ${can('read') && html`<${Lookup} label="Queue name" button="Open" required onSubmit=${(queue) => go('queues', { queue })} />`}
    <//>
    ${can('monitor') ? html`<${QueueList} />` : html`
      <${Card}><${Empty} title="Open a queue by its name">Listing the queues needs the role monitor.<//><//>`}`;
}

export default {
  path: 'queues',
  title: 'Queues',
  order: 30,
  icon: 'M4 5h16v4H4zM4 13h16M4 17h16M4 21h10',
  allowed: () => canUseNames('read') || canUseNames('monitor'),
  view: QueuesPage,
};
