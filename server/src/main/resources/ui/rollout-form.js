// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The form that starts a rollout.
import { html } from './preact.js';
import { call } from './api.js';
import { t } from './text.js';

const EXAMPLE = `sum by (instance) (rate(http_server_requests_seconds_count{instance=~"$instances", status=~"5.."}[4m]))
  / sum by (instance) (rate(http_server_requests_seconds_count{instance=~"$instances"}[4m])) > 0.05
  or absent(rate(http_server_requests_seconds_count{instance=~"$instances"}[4m]))`;

/**
 * Only the response to a start has its warnings, and the form closes then.
 * @type {{ revision?: string }}
 */
let lastStarted = {};

/**
 * The warnings about a rollout, if this page has started it.
 * @param {{ revision?: string }} rollout
 */
export const warningsOfStart = ({ revision }) => (revision === lastStarted.revision ? lastStarted : {});

/** @param {string} typed */
function exclusion(typed) {
  const [, kind = 'client', name] = typed.match(/^(?:(app|user):)?(.*)/) ?? [];
  return { [kind]: name };
}

/** @param {{ target: { form: { elements: { failIf: HTMLTextAreaElement } } } }} click */
function insertExample({ target }) {
  target.form.elements.failIf.value = EXAMPLE;
}

/** The fields that startRollout reads. */
export const RolloutFields = () => html`
  <p class="soft">${t('Each step gives the change to a share of the listeners of each application, which must stay healthy for the given time. If they fail, the change is rolled back.')}</p>
  <div class="row">
    <label class="wide">${t('Steps')}<input name="steps" defaultValue="5%:10m,25%:10m,100%:10m" required /></label>
    <label>${t('Deadline of each step, in minutes')}<input name="deadline" type="number" min="0.01" step="any" /></label></div>
  <label class="inline"><input type="checkbox" name="requireStart" defaultChecked />
    ${t('If a value may need a restart, wait until a client has started with it')}</label>
  <details><summary>${t('Exclusions and PromQL')}</summary><div class="config-stack">
    <label>${t('Excluded clients')}<input name="excluded" placeholder="ID, app:NAME, user:NAME" /></label>
    <label>${t('Roll back if this PromQL query returns a result')}
      <textarea name="failIf" class="mono" rows="3" maxlength="2000" spellcheck=${false}></textarea></label>
    <div class="row"><button type="button" onClick=${insertExample}>${t('Use the example for Spring Boot')}</button></div>
  </div></details>`;

/** @param {object} publish @param {Record<string, string>} fields */
export async function startRollout(publish, { steps, excluded, failIf, deadline, requireStart }) {
  const exclusions = excluded.split(',').map((each) => each.trim()).filter(Boolean).map(exclusion);
  const criteria = { failIf: failIf.trim() || undefined, deadlineMs: Math.round(Number(deadline) * 60000) || undefined };
  lastStarted = await call('Config/StartRollout', { publish, steps, exclusions, ...criteria, ...(requireStart && { requireStart: true }) });
  return lastStarted;
}
