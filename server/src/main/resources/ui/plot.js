// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A plot of one value over time.
import { html, useEffect, useLayoutEffect, useRef } from './preact.js';
import { count, t } from './text.js';

const HEIGHT = 130;
const TICKS_MS = [1, 2, 5, 10, 15, 30].map((minutes) => minutes * 60000);
const { lang } = document.documentElement;

/** @param {string} name */
const color = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

/** @type {(plot: unknown, ticks: number[]) => string[]} */
const timeLabels = (plot, ticks) =>
  ticks.map((ms) => new Date(ms).toLocaleTimeString(lang, { timeStyle: 'short', hourCycle: 'h23' }));

/** @type {(plot: unknown, ticks: number[]) => string[]} */
const valueLabels = (plot, ticks) =>
  ticks.map((value) => (Number.isInteger(value) ? value.toLocaleString(lang, { notation: 'compact' }) : ''));

/** @type {(plot: unknown, low: number, high: number) => number[]} */
const fromZero = (plot, low, high) => [0, Math.max(1, high * 1.1)];

/**
 * @param {{title: string, times: number[], values: (number | null)[]}} props times are in milliseconds; null is a gap
 * @returns {unknown}
 */
export function Plot({ title, times, values }) {
  const element = useRef();
  const plot = useRef();
  useLayoutEffect(() => {
    const axis = { stroke: color('--soft'), grid: { stroke: color('--grid'), width: 1 }, ticks: { show: false } };
    const size = () => ({ width: element.current.clientWidth, height: HEIGHT });
    const Chart = Reflect.get(window, 'uPlot');
    const stroke = color('--accent');
    plot.current = new Chart({
      ...size(),
      ms: 1,
      cursor: { show: false },
      legend: { show: false },
      scales: { y: { range: fromZero } },
      axes: [{ ...axis, size: 24, incrs: TICKS_MS, values: timeLabels }, { ...axis, size: 40, values: valueLabels }],
      // Points as wide as the line show a sample that has a gap on both sides.
      series: [{}, { stroke, width: 2, points: { show: true, size: 2, width: 0, fill: stroke } }],
    }, [times, values], element.current);
    const onResize = () => plot.current.setSize(size());
    addEventListener('resize', onResize);
    return () => {
      removeEventListener('resize', onResize);
      plot.current.destroy();
    };
  }, [document.documentElement.dataset.theme]);
  useEffect(() => plot.current.setData([times, values]), [values]);
  const known = values.flatMap((value) => value ?? []);
  const summary = known.length
    ? t('{0}: between {1} and {2}', title, count(Math.min(...known)), count(Math.max(...known)))
    : t('{0}: no samples yet', title);
  return html`<div class="plot"><h3>${title}</h3><div ref=${element} role="img" aria-label=${summary}></div></div>`;
}
