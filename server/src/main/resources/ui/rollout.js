// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The rollout of a configuration: its form and its progress.
import { html } from './preact.js';
import { call, useCall } from './api.js';
import { Action, Form } from './parts.js';
import { count, duration, fromServer, number, t } from './text.js';

export const isRollout = (version) => version.gray?.startsWith('rollout_');

/** Publishes the content in the editor in steps. */
export function StartRollout({ publish, onStarted }) {
  const submit = async ({ steps }) => {
    await call('Config/StartRollout', { publish, steps });
    onStarted();
  };
  return html`<details><summary>${t('Publish as a canary rollout')}</summary>
    <p class="soft">${t('In each step, the applications must stay healthy for the given time. If they fail, the change is rolled back.')}</p>
    <${Form} submit=${submit} button=${t('Start the rollout')}>
      <label class="wide">${t('Steps')}<input name="steps" defaultValue="5%:10m,25%:10m,100%:10m" required /></label>
    <//></details>`;
}

export function Rollout({ id }) {
  const { data, reload } = useCall('Config/GetRollout', { key: id }, 'tick');
  if (!data) return null;
  const end = (finish) => async () => {
    await call('Config/EndRollout', { key: id, finish });
    reload();
  };
  const reason = fromServer(data.reason ?? '');
  return html`<section class="card"><h2>${t('Canary rollout')} <span class="soft mono">${data.steps}</span></h2>
    ${data.state === 'STATE_RUNNING'
      ? html`<p><meter max=${number(data.stepMs)} value=${number(data.healthyMs)} aria-label=${t('Time of this step')}></meter>
          ${' '}${t('{0} %: {1} of {2} applications have it, healthy for {3} of {4}.', number(data.percent), count(data.reached), count(data.programs), duration(data.healthyMs), duration(data.stepMs))} ${reason}</p>
        <${Action} question=${t('These applications return to the main version.')} run=${end(false)}>${t('Roll back')}<//>
        ${' '}<${Action} question=${t('All applications get this content at once.')} run=${end(true)}>${t('Publish for all')}<//>`
      : html`<p role="status" class=${data.state === 'STATE_FINISHED' ? 'good' : 'bad'}>${data.state === 'STATE_FINISHED' ? t('Published for all; {0}.', reason) : t('Rolled back: {0}.', reason)}</p>`}
  </section>`;
}
