// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Previews changes of configurations, makes them one by one, and shows the result of each.
import { html, useEffect, useRef, useState } from './preact.js';
import { incomplete } from './api.js';
import { Checked, hasWarnings, Warnings } from './config-check.js';
import { nameOf, Outcome, WarningCount } from './config-parts.js';
import { OpenAsDraft } from './config-promote.js';
import { Difference } from './difference.js';
import { Action, Badge, Failure } from './parts.js';
import { usePoll } from './poll.js';
import { configHref } from './route.js';
import { count, t } from './text.js';

/** @typedef {import('./config-plans.js').Plan & {isDone?: boolean}} Plan */

const MAX_NAMED_LISTENERS = 10;
const MAX_OPEN_DIFFS = 10;
const CHECK_MS = 2000;

/** Of the contents that one preview keeps. */
const MAX_CHARACTERS = 20 << 20;

/** @param {{audience?: import('./config-plans.js').Audience}} props */
function Listeners({ audience }) {
  if (!audience) return html`<p class="soft">${t('You may not see who listens.')}</p>`;
  const { listeners = [], inheritingNamespaces: heirs } = audience;
  const names = [...new Set(listeners.map(({ name }) => name.app ?? name.address))];
  const named = names.length > MAX_NAMED_LISTENERS ? [...names.slice(0, MAX_NAMED_LISTENERS), '…'] : names;
  return html`<p>${t('Listeners: {0}', count(listeners.length))}
      ${named.length > 0 && html` <span class="soft">(${named.join(', ')})</span>`}</p>
    ${heirs && html`<p>
      ${t('It also reaches the inheriting namespaces {0}. Their listeners are not counted here.', heirs.join(', '))}
    </p>`}
    <${Failure} error=${incomplete(audience)} />`;
}

/** @param {{plan: Plan, startsOpen: boolean}} props */
function Change({ plan, startsOpen }) {
  const [isOpen, setOpen] = useState(startsOpen);
  const { key, effect, warnings = [], contents, draft, check, error } = plan;
  return html`<li>
    <a href=${configHref(key)}>${key.namespace}/${nameOf(key)}</a>
    ${effect && html` <${Badge} kind=${plan.isDone ? 'good' : ''}>${effect}<//>`}
    ${warnings.filter(Boolean).map((each) => html`<p class="config-warning">${each}</p>`)}
    ${contents && html`<details open=${isOpen}
        onToggle=${(/** @type {{target: HTMLDetailsElement}} */ { target }) => setOpen(target.open)}>
      <summary>${t('What a copy changes in {0}', key.namespace)}</summary>
      ${isOpen && html`<${Difference} ...${contents} />`}</details>`}
    <${Warnings} ...${plan.writeWarnings} />
    ${check && html`<${Checked} check=${check} />`}
    ${plan.run && html`<${Listeners} audience=${plan.audience} />`}
    <${Failure} error=${error} />
    ${draft && html`<${OpenAsDraft} configKey=${key} draft=${draft} />`}
  </li>`;
}

/**
 * It plans once. When it leaves the page, it starts no further change.
 * @param {object} props
 * @param {{key: Plan['key'], plan: () => Promise<Plan>}[]} props.tasks
 * @param {(changes: number) => string} props.button
 * @param {string} props.done the state after a change, such as "deleted"
 */
export function Batch({ tasks, button, done }) {
  /** @type {[Plan[], (change: (before: Plan[]) => Plan[]) => void]} */
  const [plans, setPlans] = useState([]);
  const [phase, setPhase] = useState('planning');
  const reason = useRef();
  const isShown = useRef(true);
  const prepare = async () => {
    let characters = 0;
    for (const { key, plan } of tasks) {
      if (!isShown.current) return;
      /** @type {Plan} */
      const next = characters > MAX_CHARACTERS
        ? { key, error: new Error(t('The selected configurations are too large for one preview. Select fewer.')) }
        : await plan().catch((error) => ({ key, error }));
      characters += next.contents ? next.contents.before.length + next.contents.after.length : 0;
      setPlans((before) => [...before, next]);
    }
    setPhase('planned');
  };
  useEffect(() => {
    prepare();
    return () => {
      isShown.current = false;
    };
  }, []);
  const runAll = async () => {
    const message = reason.current.value;
    setPhase('running');
    for (const { key, run } of plans) {
      if (run && isShown.current) {
        const result = await run(message).then(() => ({ effect: done, isDone: true }), (error) => ({ error }));
        setPlans((before) => before.map((each) => (each.run === run ? { key, ...result } : each)));
      }
    }
    setPhase('ended');
  };
  const watched = useRef();
  watched.current = phase === 'planned' && tasks.length === 1 && plans[0].isCurrent;
  const { data: isOutdated } = usePoll(async () => watched.current && !await watched.current(), CHECK_MS);
  if (isOutdated && phase === 'planned') {
    return html`<div class="notice" role="status">${t('One of the two has changed since this comparison. Compare again.')}</div>`;
  }
  const changes = plans.filter((each) => each.run).length;
  const failed = plans.filter((each) => each.error).length;
  const warned = plans.filter((each) => each.error || each.warnings?.some(Boolean) || hasWarnings(each.writeWarnings));
  const isList = tasks.length > 1;
  const confirmation = phase === 'planned' && changes > 0 && html`<div class="row config-reason">
    <label class="wide">${t('Reason')}<input ref=${reason} maxlength="1024" /></label>
    <${Action} confirms main=${!plans.some((each) => each.endsRollout)} run=${runAll}>${button(changes)}<//></div>`;
  return html`${isList && confirmation}
    ${isList && phase === 'planned' && html`<${WarningCount} configs=${warned.length} />`}
    ${phase === 'planning' && html`<p class="soft" role="status">
      ${t('Waiting for the server')} ${isList && `(${plans.length} / ${tasks.length})`}</p>`}
    <ul class="config-changes">
      ${plans.map((plan) => html`<${Change} plan=${plan} startsOpen=${tasks.length <= MAX_OPEN_DIFFS} />`)}</ul>
    ${!isList && confirmation}
    ${['running', 'ended'].includes(phase) && html`<${Outcome}><span class=${failed ? 'bad' : ''}>${phase === 'running'
      ? t('{0} remaining. If you leave this page, they are skipped.', changes)
      : t('Done: {0}. Failed: {1}.', plans.filter((each) => each.isDone).length, failed)}</span><//>`}`;
}
