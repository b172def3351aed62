// A line chart with one line per member. All charts on a page share a cursor.

import { html } from '../../components/html.js';
import { useLayoutEffect, useRef, useState } from '../../lib/preact.hooks.js';
import uPlot from '../../lib/uPlot.js';

/**
 * The data has the times, a line for each name, and then perhaps a dashed line for each name.
 * @typedef {{ title: string, show: (value: number) => string, isBinary?: boolean, names: string[],
 *   data: [number[], ...(number | null)[][]] }} ChartProps
 */

const clock = new Intl.DateTimeFormat(undefined, { timeStyle: 'short' });
const darkScheme = matchMedia('(prefers-color-scheme: dark)');

/** Axis steps for sizes in bytes, and for other values. */
const binarySteps = Array.from({ length: 50 }, (_, power) => 2 ** power);
const decimalSteps = Array.from({ length: 15 }, (_, power) => [1, 2, 5].map(step => step * 10 ** power)).flat();

/** @param {ChartProps} props */
export function Chart(props) {
  const { title, show, names, data } = props;
  const place = useRef(/** @type {HTMLElement | null} */ (null));
  const plot = useRef(/** @type {uPlot | null} */ (null));
  const [cursor, setCursor] = useState(/** @type {number | null} */ (null));
  useLayoutEffect(() => {
    const element = /** @type {HTMLElement} */ (place.current);
    const sizeOf = () => ({ width: element.clientWidth, height: element.clientHeight });
    const chart = new uPlot({ ...sizeOf(), ...optionsOf(props, setCursor) }, data, element);
    const resized = new ResizeObserver(() => element.clientWidth > 0 && chart.setSize(sizeOf()));
    const end = new AbortController();
    plot.current = chart;
    resized.observe(element);
    darkScheme.addEventListener('change', () => chart.redraw(), { signal: end.signal });
    addEventListener('scheme', () => chart.redraw(), { signal: end.signal });
    return () => {
      end.abort();
      resized.disconnect();
      chart.destroy();
    };
  }, []);
  useLayoutEffect(() => plot.current?.setData(data), [data]);
  const values = names.map((name, at) => {
    const value = data[at + 1].at(cursor ?? -1) ?? null;
    return html`
      <span><i class="stroke series-${at % 7}" /><span>${name} ${value === null ? '–' : show(value)}</span></span>`;
  });
  return html`
    <figure class="card chart">
      <figcaption><b>${title}</b><span class="values">${values}</span></figcaption>
      <div ref=${place} class="plot" aria-hidden="true" />
    </figure>`;
}

/** @type {(chart: ChartProps, onCursor: (index: number | null) => void) => Omit<uPlot.Options, 'width' | 'height'>} */
function optionsOf({ show, isBinary, names, data }, onCursor) {
  const axis = {
    stroke: color('muted'),
    font: '12px system-ui, sans-serif',
    grid: { stroke: color('line'), width: 1 },
    ticks: { show: false },
    gap: 4,
  };
  const series = data.slice(1).map((_, at) => ({
    stroke: color(`series-${(at % names.length) % 7}`),
    width: 1.5,
    dash: at < names.length ? undefined : [4, 4],
    points: { show: false },
  }));
  return {
    padding: [8, 8, 0, 0],
    legend: { show: false },
    cursor: { sync: { key: 'kv' }, drag: { x: false, y: false }, points: { size: 6 } },
    scales: { y: { range: (_plot, _least, most) => [0, Math.max(1, most * 1.1)] } },
    axes: [
      { ...axis, size: 26, space: 80, values: (_, times) => times.map(time => clock.format(1_000 * time)) },
      {
        ...axis,
        size: 58,
        space: 34,
        incrs: isBinary ? binarySteps : decimalSteps,
        values: (_, steps) => steps.map(show),
      },
    ],
    series: [{}, ...series],
    hooks: { setCursor: [plot => onCursor(plot.cursor.idx ?? null)] },
  };
}

/** Returns a function for a color of the style sheet, which depends on the current scheme. @param {string} name */
function color(name) {
  return () => {
    const probe = document.body.appendChild(document.createElement('i'));
    probe.style.color = `var(--${name})`;
    const computed = getComputedStyle(probe).color;
    probe.remove();
    return computed;
  };
}
