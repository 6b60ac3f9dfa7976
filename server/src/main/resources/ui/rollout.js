// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The rollout of a configuration: its form and its progress.
import { html, useState } from './preact.js';
import { call, useCall } from './api.js';
import { Action, Form, Table } from './parts.js';
import { count, duration, fromServer, number, t } from './text.js';

const failureKinds = {
  KIND_REJECTED: t('rejected the content'),
  KIND_CRASHED: t('crashed'),
  KIND_CRASH_LOOP: t('crash loop'),
  KIND_LOST: t('did not return'),
  KIND_UNHEALTHY: t('unhealthy'),
};

const exclusion = (typed) => (typed.startsWith('user:') ? { user: typed.slice('user:'.length) } : { client: typed });

/** A reason can repeat a phrase for several clients, so each part is translated alone. */
const reasonOf = ({ reason = '' }) => reason.split('; ').map(fromServer).join('; ');

const progress = (rollout) => t('{0} %: {1} of {2} applications have it, healthy for {3} of {4}.',
  number(rollout.percent), count(rollout.reached), count(rollout.programs), duration(rollout.healthyMs), duration(rollout.stepMs));

/** Publishes the content in the editor in steps. */
export function StartRollout({ publish, onStarted }) {
  const [mayForce, setMayForce] = useState(false);
  const submit = async ({ steps, excluded, force }) => {
    const exclusions = excluded.split(',').map((each) => each.trim()).filter(Boolean).map(exclusion);
    try {
      const started = await call('Config/StartRollout', { publish: { ...publish, force: Boolean(force) }, steps, exclusions });
      setMayForce(false);
      onStarted(started);
    } catch (error) {
      setMayForce(error.message.includes('force'));
      throw error;
    }
  };
  return html`<details><summary>${t('Publish as a canary rollout')}</summary>
    <p class="soft">${t('In each step, the applications must stay healthy for the given time. If they fail, the change is rolled back.')}</p>
    <${Form} submit=${submit} button=${t('Start the rollout')}>
      <label class="wide">${t('Steps')}<input name="steps" defaultValue="5%:10m,25%:10m,100%:10m" required /></label>
      <label class="wide">${t('Excluded clients')}<input name="excluded" placeholder="ID, user:NAME" /></label>
      ${mayForce && html`<label><input type="checkbox" name="force" /> ${t('Skip the check')}</label>`}
    <//></details>`;
}

/** The chosen, failed and excluded clients. */
function Clients({ rollout, change }) {
  const rows = [
    ...(rollout.failures ?? []).map(({ client, kind, detail }) => ({ ...client, state: failureKinds[kind], detail })),
    ...(rollout.chosen ?? []).map((client) => ({ ...client, state: t('chosen'), isChosen: true })),
    ...(rollout.exclusions ?? []).map(({ client, user }) => ({ id: client, user, state: t('excluded') })),
  ].map((row) => ({ ...row, key: [row.id, row.user, row.state, row.detail].join() }));
  return rows.length > 0 && html`<${Table} caption=${t('Canary rollout')} rows=${rows} columns=${[
    [t('Client'), (row) => html`${row.app} ${row.address}<span class="meta mono">${row.id}</span>`],
    [t('User'), (row) => row.user],
    [t('Namespace'), (row) => row.namespace],
    [t('State'), (row) => html`${row.state}<span class="meta">${fromServer(row.detail ?? '')}</span>`],
    ['', (row) => row.isChosen && html`<${Action} question=${t('This client returns to the main version and is no longer judged.')}
      run=${change('ExcludeFromRollout', { exclusion: { client: row.id } })}>${t('Exclude')}<//>`],
  ]} />`;
}

export function Rollout({ id, data, reload }) {
  const change = (method, fields) => async () => {
    await call(`Config/${method}`, { key: id, ...fields });
    reload();
  };
  const reason = reasonOf(data);
  return html`<section class="card"><h2>${t('Canary rollout')} <span class="soft mono">${data.steps}</span></h2>
    ${data.state === 'STATE_RUNNING'
      ? html`<p><meter max=${number(data.stepMs)} value=${number(data.healthyMs)} aria-label=${t('Time of this step')}></meter>
          ${' '}${progress(data)} ${t('{0} applied, {1} delivered.', count(data.applied), count(number(data.reached) - number(data.applied)))} ${reason}</p>
        <${Action} run=${change(data.paused ? 'ResumeRollout' : 'PauseRollout')}>${data.paused ? t('Resume') : t('Pause')}<//>
        ${' '}<${Action} question=${t('These applications return to the main version.')} run=${change('EndRollout')}>${t('Roll back')}<//>
        ${' '}<${Action} question=${t('All applications get this content at once.')} run=${change('EndRollout', { finish: true })}>${t('Publish for all')}<//>`
      : html`<p role="status" class=${data.state === 'STATE_FINISHED' ? 'good' : 'bad'}>${data.state === 'STATE_FINISHED' ? t('Published for all; {0}.', reason) : t('Rolled back: {0}.', reason)}</p>`}
    <${Clients} rollout=${data} change=${change} />
  </section>`;
}

/** The running rollouts that the user may operate, if there are any. */
export function RunningRollouts({ namespace, pathOf }) {
  const { data } = useCall('Config/ListRollouts', {}, 'tick');
  const rows = (data?.rollouts ?? []).filter((each) => !namespace || each.key.namespace === namespace)
    .map((each) => ({ ...each, id: each.key, key: pathOf(each.key) }));
  return rows.length > 0 && html`<section class="card"><h2>${t('Running rollouts')}</h2>
    <${Table} caption=${t('Running rollouts')} rows=${rows} columns=${[
      [t('Configuration'), (row) => html`<a href=${row.key}>${row.id.dataId}</a>`],
      [t('Namespace'), (row) => row.id.namespace],
      [t('State'), (row) => `${progress(row)} ${reasonOf(row)}`],
    ]} /></section>`;
}
