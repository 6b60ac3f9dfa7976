// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The gray releases of a configuration.
import { html, useLayoutEffect, useState } from './preact.js';
import { call, CallError } from './api.js';
import { mayWrite } from './config-parts.js';
import { ReplaceDialog } from './config-review.js';
import { useContent, usePermittedCall } from './config-versions.js';
import { Difference } from './difference.js';
import { Action, Table } from './parts.js';
import { number, revisionText, t } from './text.js';

/** @import { ConfigKey, ConfigState, GrayRule, Version } from './config-versions.js' */

/** @type {Record<string, { label: string, complete: RegExp, limits?: object }>} */
const kinds = {
  percent: { label: t('a percentage'), complete: /^(\d\d?|100)$/, limits: { type: 'number', min: 0, max: 100 } },
  addresses: { label: t('addresses, separated by commas'), complete: /./ },
  tag: { label: t('a tag'), complete: /./ },
  label: { label: t('a label (key=value)'), complete: /.=./, limits: { pattern: '.+=.+' } },
};

const OUTDATED = t('This gray version was ended or replaced meanwhile.');

/** @param {Version} version @param {{ grays?: Version[] }} history */
const isInForce = ({ revision }, { grays = [] }) => grays.some((each) => each.revision === revision);

/** @param {GrayRule} rule */
function ruleText({ addresses, tag, label, percent = 0 } = {}) {
  if (addresses) return t('addresses {0}', addresses);
  if (tag) return t('tag {0}', tag);
  return label ? t('label {0}', label) : t('{0} % of all clients', percent);
}

/**
 * The name and the rule of a gray release. `replaced` is the existing one of that name.
 * @param {{ configKey: ConfigKey, content: string, replaced?: Version,
 *   onChange: (target: { gray: string, rule?: GrayRule }) => void }} props
 */
export function GrayFields({ configKey, content, replaced, onChange }) {
  const [fields, setFields] = useState({ gray: '', kind: 'percent', value: '' });
  const { gray, kind, value } = fields;
  useLayoutEffect(() => {
    // The form has no field for the priority, and a rule is replaced as a whole.
    const rule = { [kind]: kind === 'percent' ? Number(value) : value, priority: replaced?.rule?.priority };
    onChange({ gray, rule: kinds[kind].complete.test(value) ? rule : undefined });
  }, [fields, replaced]);
  /** @type {import('./config-listeners.js').Listener[]} */
  const listeners = usePermittedCall('write', 'Config/ListListeners', { key: configKey }, 'once').data?.listeners ?? [];
  /** @type {Record<string, string[]>} */
  const offered = {
    label: listeners.filter((each) => each.app).map((each) => `app=${each.app}`),
    addresses: listeners.map((each) => each.reportedIp ?? each.address),
  };
  const { loaded } = useContent(configKey, replaced);
  /** @param {{ target: HTMLInputElement }} event */
  const onInput = ({ target }) => setFields({ ...fields, [target.name]: target.value });
  return html`<div class="row" onInput=${onInput}>
      <label>${t('Gray version name')}<input name="gray" value=${gray} placeholder="trial" required /></label>
      <label>${t('Clients')}<select name="kind" value=${kind}>
        ${Object.entries(kinds).map(([id, { label }]) => html`<option value=${id}>${label}</option>`)}</select></label>
      <label>${t('Value')}
        <input key=${kind} name="value" value=${value} list="offered" required ...${kinds[kind].limits} /></label>
      <datalist id="offered">${[...new Set(offered[kind])].map((each) => html`<option value=${each} />`)}</datalist>
    </div>
    ${replaced && html`<div class="notice" role="status">
      ${t('This replaces the gray version {0} for {1}.', gray, ruleText(replaced.rule))}</div>`}
    ${loaded && html`<${Difference} before=${loaded.content} after=${content} />`}`;
}

/** @param {{ config: ConfigState }} props */
export function Grays({ config }) {
  const [promoted, setPromoted] = useState(null);
  /** @param {Version} version */
  const end = async ({ gray, revision }) => {
    await call('Config/Delete', { key: config.key, gray, expectedRevision: revision });
    config.reload();
  };
  /** @param {{ message: string }} request @param {Version} version @param {boolean} force */
  const promote = async (request, version, force) => {
    const { content, type, encryptedDataKey, gray, revision } = version;
    const message = request.message || gray;
    const promotedGray = { name: gray, revision };
    try {
      await call('Config/Publish', { ...request, content, type, encryptedDataKey, message, promotedGray, force });
    } catch (error) {
      // The conflict may be with the stable version or with the gray one.
      const isOutdated = error instanceof CallError && error.code === 'aborted'
        && !isInForce(version, await call('Config/History', { key: config.key }));
      throw isOutdated ? new Error(OUTDATED) : error;
    }
  };
  /** @type {[string, (row: Version) => unknown, string?][]} */
  const columns = [
    [t('Name'), (row) => row.gray],
    [t('Clients'), (row) => ruleText(row.rule)],
    [t('Revision'), (row) => revisionText(row.revision), 'number'],
    ['', (row) => mayWrite(config.key) && html`<button type="button" aria-label=${t('Publish {0} for all', row.gray)}
        onClick=${() => setPromoted(row)}>${t('Publish for all')}</button>
      ${' '}<${Action} label=${t('End {0}', row.gray)} question=${t('These listeners return to the stable version.')}
        run=${() => end(row)}>${t('End')}<//>`, 'actions'],
  ];
  return html`<section class="card config-stack">
    <${Table} caption=${t('Gray versions')} rows=${config.grays.map((each) => ({ ...each, key: each.revision }))}
      columns=${columns} empty=${t('There is no gray version. To create one, edit the content and choose Publish.')} />
    ${promoted && html`<${ReplaceDialog} config=${config} version=${promoted} run=${promote}
        title=${t('Publish {0} for all', promoted.gray)} button=${t('Publish for all')}
        outdated=${!isInForce(promoted, config) && OUTDATED} onClose=${() => setPromoted(null)}>
      ${number(config.stable.revision) > number(promoted.revision) && html`<label class="inline bad">
        <input type="checkbox" required />
        ${t('Overwrite revision {0}, which is newer than this gray version', revisionText(config.stable.revision))}</label>`}
    <//>`}</section>`;
}
