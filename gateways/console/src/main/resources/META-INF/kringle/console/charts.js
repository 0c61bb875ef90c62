// Charts of the rate and latency of the operations of this node and its clients, computed from successive readings of /metrics.

import uPlot from './lib/uplot.js';
import { Card, Loaded, format, get, html, useEffect, useLoad, useRef } from './kit.js';

const WINDOW_SECONDS = 120;
const SAMPLE_MILLIS = 2000;
const HEIGHT = 96;

/** Readings that are further apart have a gap between them: the page was not shown, or the node did not respond. */
const MAX_SAMPLE_SECONDS = 6;

/** These take as long as another holder, a handler, a transfer or a scan of all keys does, which says nothing about the ring. */
const OPEN_ENDED = /operation="(lease_acquire|task_run|blob_put|blob_get|count)"/;

const TRANSACTIONS = ['committed', 'conflicts', 'recovered'];

/**
 * The samples of the window, as [time, rate, failure rate, median, 99th percentile, ...rates of TRANSACTIONS].
 * A sample without values interrupts the lines. The samples outlive the page.
 */
let samples = [];
let previous;

/** Sums the histogram of operations over its labels. `buckets` maps upper bounds in seconds to cumulative counts. */
function read(text) {
  const reading = { time: Date.now() / 1000, total: 0, failed: 0, buckets: new Map() };
  for (const [, kind, labels, value] of text.matchAll(/^kringle_operation_seconds_(count|bucket)\{(.*)} (\S+)$/gm)) {
    if (kind === 'count') {
      reading.total += Number(value);
      if (!labels.includes('outcome="ok"')) reading.failed += Number(value);
    } else if (!OPEN_ENDED.test(labels)) {
      const bound = Number(/\ble="([^"]+)"/.exec(labels)[1].replace('+Inf', 'Infinity'));
      reading.buckets.set(bound, (reading.buckets.get(bound) ?? 0) + Number(value));
    }
  }
  for (const name of TRANSACTIONS) {
    reading[name] = Number(new RegExp(`^kringle_transactions_${name}_total\\S* (\\S+)$`, 'm').exec(text)?.[1] ?? 0);
  }
  return reading;
}

/** Interpolates within a bucket, like histogram_quantile of Prometheus. Returns milliseconds, or null if idle. */
function quantile(fraction, before, after) {
  const rank = fraction * ((after.buckets.get(Infinity) ?? 0) - (before.buckets.get(Infinity) ?? 0));
  let [lower, below] = [0, 0];
  for (const bound of [...after.buckets.keys()].sort((one, other) => one - other)) {
    const upTo = after.buckets.get(bound) - (before.buckets.get(bound) ?? 0);
    if (rank > 0 && upTo >= rank) {
      return 1000 * (bound === Infinity ? lower : lower + ((bound - lower) * (rank - below)) / (upTo - below));
    }
    [lower, below] = [bound, upTo];
  }
  return null;
}

async function sample() {
  const [before, after] = [previous, read(await get('/metrics'))];
  previous = after;
  const seconds = after.time - before?.time;
  const rate = (field) => (after[field] - before[field]) / seconds;
  // The counters start again when the node restarts.
  const values = seconds > 0 && seconds <= MAX_SAMPLE_SECONDS && after.total >= before.total
    ? [rate('total'), rate('failed'), quantile(0.5, before, after), quantile(0.99, before, after), ...TRANSACTIONS.map(rate)]
    : [];
  samples = [...samples.filter(([time]) => time > after.time - WINDOW_SECONDS && time < after.time), [after.time, ...values]];
  return samples;
}

/** Returns the indexes of the values that have no neighbour, and therefore no line. */
function isolated({ data }, series) {
  const has = (index) => (data[series][index] ?? null) !== null;
  return [...data[series].keys()].filter((index) => has(index) && !has(index - 1) && !has(index + 1));
}

/** A series is {label, column, colour}. A canvas cannot use CSS variables, so colours are read from the legend. */
function Chart({ title, rows, series, unit }) {
  const box = useRef();
  const plot = useRef();
  useEffect(() => {
    const colour = (selector, index = 0) => () =>
      getComputedStyle(box.current.parentNode.querySelectorAll(selector)[index]).color;
    const shown = (time, first, last) => [Math.min(first, last - 30), last];
    plot.current = new uPlot({
      width: box.current.clientWidth,
      height: HEIGHT,
      padding: [8, 3, 8, 0],
      legend: { show: false },
      cursor: { show: false },
      scales: { x: { range: shown }, y: { range: (self, min, max) => [0, (max || 1) * 1.15] } },
      axes: [{ show: false }, {
        size: 42,
        space: 26,
        font: `11px ${getComputedStyle(box.current).fontFamily}`,
        stroke: colour('.legend'),
        ticks: { show: false },
        grid: { stroke: '#8883', width: 1 },
      }],
      series: [{}, ...series.map((each, index) => ({
        stroke: colour('.dot', index),
        width: 1.75,
        points: { show: false, filter: isolated, size: 4, fill: colour('.dot', index) },
      }))],
    }, [[], ...series.map(() => [])], box.current);
    const resizing = new ResizeObserver(([{ contentRect }]) => plot.current.setSize({ width: contentRect.width, height: HEIGHT }));
    resizing.observe(box.current);
    return () => {
      resizing.disconnect();
      plot.current.destroy();
    };
  }, []);
  useEffect(() => {
    plot.current.setData([0, ...series.map(({ column }) => column)].map((column) => rows.map((row) => row[column] ?? null)));
  }, [rows]);
  const latest = (column) => (rows.at(-1)?.[column] ?? null) === null ? '–' : unit(rows.at(-1)[column]);
  return html`
    <figure class="chart" aria-label=${title}>
      <figcaption class="legend">
        ${series.map(({ label, column, colour }) => html`
          <span><i class="dot ${colour}" />${label} <strong>${latest(column)}</strong></span>`)}
      </figcaption>
      <div ref=${box} aria-hidden="true" />
    </figure>`;
}

export function Traffic() {
  const rates = [{ label: 'Rate', column: 1, colour: 'hue-0' }, { label: 'Failed', column: 2, colour: 'hue-bad' }];
  const latencies = [{ label: 'Median', column: 3, colour: 'hue-1' }, { label: 'p99', column: 4, colour: 'hue-2' }];
  const transactions = [
    { label: 'Transactions', column: 5, colour: 'hue-0' },
    { label: 'Conflicts', column: 6, colour: 'hue-2' },
    { label: 'Recovered', column: 7, colour: 'hue-bad' },
  ];
  const perSecond = (rate) => `${format.count(rate.toFixed(rate < 10 ? 1 : 0))}/s`;
  return html`
    <${Card} title="Operations of this node and its clients" actions=${html`<span class="muted">up to 2 minutes</span>`}>
      <${Loaded} from=${useLoad(sample, [], SAMPLE_MILLIS)}>${(rows) => html`
        <div class="charts">
          <${Chart} title="Rate" rows=${rows} series=${rates} unit=${perSecond} />
          <${Chart} title="Latency" rows=${rows} series=${latencies} unit=${format.duration} />
          ${TRANSACTIONS.some((name) => previous[name] > 0) && html`
            <${Chart} title="Transactions of this node" rows=${rows} series=${transactions} unit=${perSecond} />`}
        </div>`}<//>
    <//>`;
}
