// A line chart of the last 15 minutes, with one line per member.

import uPlot from './lib/uPlot.js';
import { make, setText } from './dom.js';

const seconds = 15 * 60;
const clock = new Intl.DateTimeFormat(undefined, { timeStyle: 'short' });
const darkScheme = matchMedia('(prefers-color-scheme: dark)');

/** Returns a colour of the style sheet in the current scheme. */
function colour(name) {
  const probe = make('i');
  document.body.append(probe);
  probe.style.color = `var(--${name})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}

/** Axis steps for sizes in bytes, and for other values. */
const binarySteps = Array.from({ length: 50 }, (_, i) => 2 ** i);
const decimalSteps = Array.from({ length: 15 }, (_, i) => [1, 2, 5].map(step => step * 10 ** i)).flat();

/**
 * Creates a chart: new Chart('Size', showBytes, [{ name: 'n1', colour: 0 }, …], signal, true). Dashed lines are omitted
 * from the text description. All charts on a page share a cursor.
 */
export class Chart {
  #plot;
  #data;
  #figure;
  #values;

  constructor(title, show, lines, signal, isBinary = false) {
    this.show = show;
    this.lines = lines;
    this.isBinary = isBinary;
    this.#values = make('span', { class: 'values' }, lines.filter(line => !line.dashed).map(line =>
      make('span', null, make('i', { class: `stroke series-${line.colour % 7}` }), make('span'))));
    this.#figure = make('figure', { class: 'card chart' },
      make('figcaption', null, make('b', null, title), this.#values),
      make('div', { class: 'plot', 'aria-hidden': 'true' }));
    const resized = new ResizeObserver(() => this.#resize());
    resized.observe(this.#figure.lastChild);
    const draw = () => this.#draw();
    darkScheme.addEventListener('change', draw);
    addEventListener('scheme', draw, { signal });
    signal.addEventListener('abort', () => {
      resized.disconnect();
      darkScheme.removeEventListener('change', draw);
      this.#plot?.destroy();
    }, { once: true });
  }

  get element() {
    return this.#figure;
  }

  /** Shows the 15 minutes before a second. For each line, a function returns the value at a given second. */
  update(last, lines) {
    const times = Array.from({ length: seconds }, (_, i) => last - seconds + 1 + i);
    this.#data = [times, ...lines.map(valueAt => times.map(valueAt))];
    if (this.#plot) {
      this.#plot.setData(this.#data);
    } else {
      this.#draw();
    }

    this.#showValues();
  }

  /** Shows the values at the cursor, or the latest ones. */
  #showValues() {
    const at = this.#plot?.cursor.idx ?? seconds - 1;
    [...this.#values.children].forEach((place, i) => {
      const value = this.#data[i + 1][at];
      setText(place.lastChild, `${this.lines[i].name} ${value === null ? '–' : this.show(value)}`);
    });
  }

  #resize() {
    const { clientWidth: width, clientHeight: height } = this.#figure.lastChild;
    if (this.#plot && width > 0) {
      this.#plot.setSize({ width, height });
    } else if (this.#data) {
      this.#draw();
    }
  }

  #draw() {
    const place = this.#figure.lastChild;
    if (place.clientWidth === 0 || !this.#data) {
      return;
    }

    this.#plot?.destroy();
    const axis = {
      stroke: colour('muted'),
      font: '12px system-ui, sans-serif',
      grid: { stroke: colour('line'), width: 1 },
      ticks: { show: false },
    };
    this.#plot = new uPlot({
      width: place.clientWidth,
      height: place.clientHeight,
      padding: [8, 8, 0, 0],
      legend: { show: false },
      cursor: { sync: { key: 'kv' }, drag: { x: false, y: false }, points: { size: 6 } },
      scales: { y: { range: (_, least, most) => [0, Math.max(1, most * 1.1)] } },
      axes: [
        { ...axis, values: (_, times) => times.map(time => clock.format(1_000 * time)), space: 80, size: 26, gap: 4 },
        { ...axis, size: 58, gap: 4, space: 34, incrs: this.isBinary ? binarySteps : decimalSteps, values: (_, values) => values.map(value => this.show(value)) },
      ],
      series: [{}, ...this.lines.map(line => ({
        stroke: colour(`series-${line.colour % 7}`),
        width: 1.5,
        dash: line.dashed ? [4, 4] : undefined,
        points: { show: false },
      }))],
      hooks: { setCursor: [() => this.#showValues()] },
    }, this.#data, place);
  }
}
