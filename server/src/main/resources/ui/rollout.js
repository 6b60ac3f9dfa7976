// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The rollout of a configuration: its progress and its outcome.
import { html, useState } from './preact.js';
import { call, useCall } from './api.js';
import { Warnings } from './config-check.js';
import { isInherited, useContent } from './config-versions.js';
import { Difference } from './difference.js';
import { nameText } from './listener-name.js';
import { OutdatedClients } from './outdated-clients.js';
import { Action, Failure, Table } from './parts.js';
import { warningsOfStart } from './rollout-form.js';
import { configHref } from './route.js';
import { count, duration, fromServer, number, revisionText, t } from './text.js';

/** The server lists no more. */
const MAX_CHOSEN = 100;

const failureKinds = {
  KIND_REJECTED: t('rejected the content'),
  KIND_CRASHED: t('crashed'),
  KIND_CRASH_LOOP: t('crash loop'),
  KIND_LOST: t('did not return'),
  KIND_UNHEALTHY: t('unhealthy'),
  KIND_STOPPED_EARLY: t('stopped early'),
};

const reasonOf = ({ reason = '', codedReason }) => fromServer(reason, codedReason);

/** The CSS class and the text for a rollout that has ended. */
function outcomeOf(rollout) {
  const reason = reasonOf(rollout);
  if (rollout.outcome === 'OUTCOME_SUPERSEDED') return ['soft', t('Ended early, because the stable version was published or deleted.')];
  if (rollout.state !== 'STATE_FINISHED') return ['bad', t('Rolled back: {0}.', reason)];
  if (rollout.codedReason?.code === 'UNTESTED_FIRST') return ['warn', t('Not fully tested, but published for all: {0}.', reason)];
  return ['good', t('Published for all; {0}.', reason)];
}

const progress = (rollout) => t('Step {0} %: {1} of {2} {2|listener|listeners} reached, healthy for {3} of the required {4}.',
  number(rollout.percent), count(rollout.reached), count(rollout.programs), duration(rollout.healthyMs), duration(rollout.stepMs));

function reports({ reached, applied, needsRestart }) {
  const received = number(reached) - number(applied) - number(needsRestart);
  return [
    t('Applied: {0}.', count(applied)),
    received > 0 && t('Received, but not reported as applied: {0}.', count(received)),
    number(needsRestart) > 0 && t('May need a restart: {0}.', count(needsRestart)),
  ].filter(Boolean).join(' ');
}

const Steps = ({ rollout }) => html`<ol class="rollout-steps" aria-label=${t('Steps')}>
  ${rollout.steps.split(',').map((step) => {
    const [share, time] = step.split(':');
    const ahead = parseInt(share, 10) - number(rollout.percent);
    const done = ahead ? Number(ahead < 0) : number(rollout.healthyMs) / Math.max(1, number(rollout.stepMs));
    return html`<li aria-current=${ahead ? null : 'step'}>${share} · ${time}
      <meter value=${done} aria-label=${t('Time of this step')}></meter></li>`;
  })}</ol>`;

/** What the rollout changes in the stable version. */
function Changes({ config: { key, stable, canary } }) {
  const { loaded, error } = useContent(key, canary);
  return html`<${Failure} error=${error} />
    ${loaded && html`<${Difference} before=${stable.content} after=${loaded.content} />`}`;
}

/** A publication in an ancestor namespace does not end the rollout. */
const NewerAncestor = ({ config: { key, stable, canary } }) => canary && isInherited(key, stable)
  && number(stable.revision) > number(canary.revision) && html`<div class="notice" role="alert">
    ${t('{0} has published revision {1} since this rollout began. Finishing it overrides that change.',
      stable.key.namespace, revisionText(stable.revision))}</div>`;

/** The chosen, failed and excluded clients. */
function Clients({ rollout, change }) {
  const rows = [
    ...(rollout.failures ?? []).map(({ client, kind, detail, codedDetail }) => ({ ...client, state: failureKinds[kind], detail, codedDetail })),
    ...(rollout.chosen ?? []).map((client) => ({ ...client, state: t('chosen'), isChosen: true })),
    ...(rollout.exclusions ?? []).map(({ client, user, app }) => ({ id: client, user, app, state: t('excluded') })),
  ].map((row) => ({ ...row, key: [row.id, row.user, row.app, row.state, row.detail].join() }));
  return rows.length > 0 && html`<${Table} caption=${t('Canary rollout')} rows=${rows} truncated=${rollout.chosen?.length >= MAX_CHOSEN} columns=${[
    [t('Client'), (row) => html`${row.address ? nameText({ app: row.app, address: row.instance || row.address }) : row.app} <span class="meta mono">${row.id}</span>`],
    [t('User'), (row) => row.user],
    [t('Namespace'), (row) => row.namespace],
    [t('State'), (row) => html`${row.state} ${row.detail && html`<span class="meta">${fromServer(row.detail, row.codedDetail)}</span>`}`],
    ['', (row) => row.isChosen && html`<${Action} question=${t('This client returns to the stable version, and its health no longer affects the rollout.')}
      run=${change('ExcludeFromRollout', { exclusion: { client: row.id } })}>${t('Exclude')}<//>
      ${row.app && html` <${Action} question=${t('All clients of {0} return to the stable version, and their health no longer affects the rollout.', row.app)}
        run=${change('ExcludeFromRollout', { exclusion: { app: row.app } })}>${t('Exclude the application')}<//>`}`, 'actions'],
  ]} />`;
}

export function Rollout({ config, data, reload }) {
  const change = (method, fields) => async () => {
    await call(`Config/${method}`, { key: config.key, ...fields });
    reload();
  };
  const [isUnfolded, setUnfolded] = useState(false);
  const reason = reasonOf(data);
  const isRunning = data.state === 'STATE_RUNNING';
  const isFolded = !isRunning && !isUnfolded;
  const [tone, outcome] = outcomeOf(data);
  const promotion = html`${t('All listeners get this content at once.')}
    <${NewerAncestor} config=${config} /><${Changes} config=${config} />`;
  return html`<section class=${`card config-stack rollout${isFolded ? ' folded' : ''}`}>
    <div class="head"><h2>${t('Canary rollout')}</h2>
      <p role="status" class=${tone}>${!isRunning && outcome}</p>
      ${!isRunning && html`<button type="button" aria-expanded=${isUnfolded} onClick=${() => setUnfolded(!isUnfolded)}>
        ${t('Details')}</button>`}
      ${isRunning && html`<div class="row">
        <${Action} run=${change(data.paused ? 'ResumeRollout' : 'PauseRollout')}>${data.paused ? t('Resume') : t('Pause')}<//>
        <${Action} question=${t('These listeners return to the stable version.')} run=${change('EndRollout')}>${t('Roll back')}<//>
        <${Action} question=${promotion} run=${change('EndRollout', { finish: true })}>${t('Publish for all')}<//></div>`}</div>
    ${isRunning && html`<${NewerAncestor} config=${config} /><${Warnings} ...${warningsOfStart(data)} /><${Steps} rollout=${data} />
      <p>${progress(data)} ${reports(data)} ${reason}</p>
      ${data.untested && html`<div class="notice" role="alert">${t('Warning: {0}.', fromServer(data.untested, data.codedUntested))}</div>`}
      ${config.canary && html`<details><summary>${t('What it changes')}</summary><${Changes} config=${config} /></details>`}`}
    ${!isRunning && html`<${OutdatedClients} configKey=${config.key} />`}
    ${!isFolded && html`${!isRunning && html`<p>${t('Steps')}: <span class="mono">${data.steps}</span></p>`}
      ${data.failIf && html`<p>${t('Fails if:')} <code>${data.failIf}</code></p>`}
      ${isRunning && data.requireStart && html`<p>${t('Startup test: on, for values that may need a restart.')}</p>`}
      ${number(data.deadlineMs) > 0 && html`<p>${t('Deadline of each step: {0}.', duration(data.deadlineMs))}</p>`}
      <${Clients} rollout=${data} change=${change} />`}
  </section>`;
}

/** The running rollouts that the user may operate, if there are any. */
export function RunningRollouts({ namespace }) {
  const { data } = useCall('Config/ListRollouts', {}, 'tick');
  const rows = (data?.rollouts ?? []).filter((each) => !namespace || each.key.namespace === namespace)
    .map((each) => ({ ...each, id: each.key, key: configHref(each.key) }));
  return rows.length > 0 && html`<section class="card"><h2>${t('Running rollouts')}</h2>
    <${Table} caption=${t('Running rollouts')} rows=${rows} truncated=${data.more} columns=${[
      [t('Name (data ID)'), (row) => html`<a href=${row.key}>${row.id.dataId}</a>`],
      [t('Namespace'), (row) => row.id.namespace],
      [t('State'), (row) => `${progress(row)} ${reasonOf(row)}`],
    ]} /></section>`;
}
