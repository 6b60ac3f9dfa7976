// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Confirms an action on selected instances, runs it, and shows the result for each.
import { html, useRef, useState } from './preact.js';
import { call, lookUp, useCall } from './api.js';
import { overrideText, requestFor, rowOf } from './claims.js';
import { AffectedConsumers } from './consumers.js';
import { awaitPolls } from './drain-polls.js';
import { DrainResult } from './drain-result.js';
import { targetsOf } from './instance-actions.js';
import { address, Dialog, Failure, Form, reveal } from './parts.js';
import { count, t } from './text.js';

/**
 * @typedef {import('./claims.js').Row} Row
 * @typedef {Partial<import('./instance-actions.js').Result> & { error?: unknown }} Result
 */

/** A browser opens about six connections to a server, and the page needs some of them. */
const CONCURRENT_CALLS = 4;

/** @param {Row} row */
const isServing = (row) => row.newest && row.enabled && row.healthy && row.weight > 0
  && !row.states?.some((state) => state.kind === 'KIND_UNKNOWN');

/** @param {{ row: Row, result?: Result }} props */
const Target = ({ row, result = {} }) => html`<li>
  <strong class="mono">${address(row.instance)}</strong>
  ${' '}<span class="soft">${row.instance.cluster} ${overrideText(row.override)}</span>
  ${result.isDone && html` <span class="good">${t('done')}</span>`}
  ${result.notes?.map((note) => html`<div class="bad" role="alert" ref=${reveal}>${note}</div>`)}
  <${Failure} error=${result.error} place=${document.querySelector('dialog[open] form')} /></li>`;

/**
 * @param {object} props
 * @param {import('./claims.js').Service} props.service
 * @param {import('./instance-actions.js').InstanceAction} props.action
 * @param {Row[]} props.selected as they were when the dialog opened
 * @param {number} props.serving how many instances of the service take calls
 * @param {() => void} props.onClose
 */
export function InstanceDialog({ service, action, selected, serving, onClose }) {
  const [results, setResults] = useState({});
  const [failure, setFailure] = useState(null);
  const [progress, setProgress] = useState('');
  // A dialog that is closed during its calls is only hidden. It returns if it has results to show.
  const [phase, setPhase] = useState('asking');
  const sent = useRef('{}');
  const targets = targetsOf(action, selected);
  const skipped = selected.filter((row) => !targets.includes(row)).map((row) => address(row.instance));
  const [typed, setTyped] = useState({});
  /** @param {{ target: HTMLInputElement }} event */
  const onInput = ({ target }) => setTyped({ ...typed, [target.name]: target.value });
  const stopped = targets.filter((row) => action.stopsTraffic?.(row, typed));
  const stopsTraffic = stopped.length > 0;
  // A weight of 0 is typed later, and then stops all targets.
  const keys = new Set((stopsTraffic ? stopped : targets).map((row) => row.key));
  /** @type {(some: Row[], all: number) => { left: number, leavesNone: boolean }} */
  const effectOn = (some, all) => {
    const left = Math.max(0, all - some.filter((row) => isServing(row) && keys.has(row.key)).length);
    return { left, leavesNone: left === 0 && all > 0 };
  };
  // What the user confirms must not change unnoticed just before the click.
  const [shown, setShown] = useState(effectOn(selected, serving));
  const later = useCall('Overview/ListInstancePage', phase === 'done' ? requestFor(service, targets) : null, 'tick', lookUp);
  const isBack = later.data?.claims?.map(rowOf).some((/** @type {Row} */ row) => row.newest && !row.isDrained);

  const checkEffect = async () => {
    const response = await call('Overview/ListInstancePage', requestFor(service, targets));
    const now = effectOn(response.claims?.map(rowOf) ?? [], response.serving ?? 0);
    if (now.left >= shown.left && (shown.leavesNone || !now.leavesNone)) return;
    setShown(now);
    throw new Error(t('The effect has changed. Check it and confirm again.'));
  };

  /** @param {import('./claims.js').Fields} fields */
  const runAll = async (fields) => {
    /** @type {Record<string, Result>} */
    const next = sent.current === JSON.stringify(fields) ? { ...results } : {};
    sent.current = JSON.stringify(fields);
    const queue = targets.filter((row) => !next[row.key]?.isDone);
    await Promise.all(Array.from({ length: CONCURRENT_CALLS }, async () => {
      for (let row = queue.shift(); row; row = queue.shift()) {
        next[row.key] = await action.run(service, row, fields, shown.left)
          .catch((error) => ({ error })) ?? { isDone: true };
        setResults({ ...next });
      }
    }));
    // All instances are out of traffic first, so their waits overlap.
    for (const [key, { wait, ...result }] of Object.entries(next)) {
      if (!wait) continue;
      next[key] = await awaitPolls(wait, setProgress).then(() => ({ ...result, isDone: true }), (error) => ({ ...result, error }));
      setProgress('');
      setResults({ ...next });
    }
    return Object.values(next);
  };

  /** @param {import('./claims.js').Fields} fields */
  const submit = async (fields) => {
    setPhase('running');
    setFailure(null);
    try {
      if (stopsTraffic) await checkEffect();
      const all = await runAll(fields);
      if (stopsTraffic && all.some((each) => each.error)) await checkEffect();
      if (all.some((each) => !each.isDone)) setPhase('incomplete');
      else if (action.success) setPhase('done');
      else onClose();
    } catch (error) {
      setFailure(error);
      setPhase('asking');
    }
  };

  return phase !== 'hidden' && html`<${Dialog} title=${t('{0}: {1}', action.title, service.name)}
      namespace=${service.namespace} onClose=${phase === 'running' ? () => setPhase('hidden') : onClose}>
    <p>${action.effect}</p>
    <ul class="plain targets" tabindex="0">
      ${targets.map((row) => html`<${Target} row=${row} result=${isBack ? {} : results[row.key]} />`)}</ul>
    ${skipped.length > 0 && html`<p class="soft">${t('Does not apply to: {0}', skipped.join(', '))}</p>`}
    <${Failure} error=${failure} />
    ${progress && html`<p role="status">${progress}</p>`}
    ${stopsTraffic && (shown.leavesNone
      ? html`<p class="bad">${t('This leaves no healthy instance.')}</p>`
      : html`<p>${t('Healthy instances afterwards: {0}', count(shown.left))}</p>`)}
    ${stopsTraffic && html`<${AffectedConsumers} service=${service} />`}
    ${phase === 'done'
      ? html`<${DrainResult} isBack=${isBack}>${action.success?.(Object.values(results))}<//>`
      : html`<${Form} submit=${submit} button=${(phase === 'incomplete' && action.again) || action.title}>
        ${action.fields?.(onInput, JSON.parse(sent.current))}<//>`}
  <//>`;
}
