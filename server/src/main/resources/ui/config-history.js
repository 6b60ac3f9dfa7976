// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The earlier versions of a configuration.
import { html, useState } from './preact.js';
import { call } from './api.js';
import { mayWrite } from './config-parts.js';
import { ReplaceDialog } from './config-review.js';
import { RevisionChanges } from './config-revision.js';
import { isRollout, useContent } from './config-versions.js';
import { Difference } from './difference.js';
import { Dialog, Failure, Table } from './parts.js';
import { parameters, replaceParameters } from './route.js';
import { reasonText, userName } from './stored-text.js';
import { clock, number, revisionText, t } from './text.js';

/** @import { ConfigState, Version } from './config-versions.js' */

/**
 * Compares a version with another one: at first with the one in force.
 * @param {{ config: ConfigState, version: Version, onClose: () => void }} props
 */
function Comparison({ config, version, onClose }) {
  const choices = config.versions.filter((each) => !each.removed);
  const find = (/** @type {string} */ revision) => choices.find((each) => each.revision === revision) ?? version;
  const [other, setOther] = useState(find(config.stable.revision));
  const before = useContent(config.key, version);
  const after = useContent(config.key, other);
  const onChange = (/** @type {{ target: HTMLSelectElement }} */ { target }) => setOther(find(target.value));
  return html`<${Dialog} wide title=${t('Compare revision {0}', revisionText(version.revision))} onClose=${onClose}>
    <label>${t('With revision')}<select value=${other.revision} onChange=${onChange}>${choices.map((each) => (
      html`<option value=${each.revision}>${revisionText(each.revision)}, ${clock(each.changedAtMs)}</option>`))}
    </select></label>
    <${Failure} error=${before.error ?? after.error} />
    ${before.loaded && after.loaded
      && html`<${Difference} before=${before.loaded.content} after=${after.loaded.content} />`}<//>`;
}

/** @param {{ config: ConfigState }} props */
export function History({ config }) {
  const [compared, setCompared] = useState(null);
  const [restored, setRestored] = useState(null);
  const [, show] = useState(null);
  const linked = parameters().get('revision');
  const closeLinked = () => {
    const query = parameters();
    query.delete('revision');
    replaceParameters(query);
    show({});
  };
  /** @param {object} request @param {{ revision: string }} version @param {boolean} force */
  const restore = (request, { revision }, force) => call('Config/Rollback', { ...request, toRevision: revision, strict: !force });
  /** @param {Version} row */
  const stateOf = (row) => [
    row.gray && (isRollout(row) ? t('Canary rollout') : t('gray version: {0}', row.gray)),
    row.removed && t('removed'),
    row.revision === config.stable.revision && t('current'),
  ].filter(Boolean).join(', ');
  /** @type {[string, (row: Version) => unknown, string?, ((row: Version) => number)?][]} */
  const columns = [
    [t('Revision'), (row) => revisionText(row.revision), 'number', (row) => number(row.revision)],
    [t('Time'), (row) => clock(row.changedAtMs), '', (row) => number(row.changedAtMs)],
    [t('Who'), (row) => userName(row.author) || row.address],
    [t('Reason'), reasonText],
    [t('State'), stateOf],
    ['', (row) => !row.removed && html`
      ${row.revision !== config.stable.revision && mayWrite(config.key) && html`<button type="button"
        onClick=${() => setRestored(row)}
        aria-label=${t('Restore revision {0}', revisionText(row.revision))}>${t('Restore')}</button>`}
      ${' '}<button type="button" aria-label=${t('Compare revision {0}', revisionText(row.revision))}
        onClick=${() => setCompared(row)}>${t('Compare')}</button>`, 'actions'],
  ];
  return html`<section class="card">
    <${Table} caption=${t('History')} rows=${config.versions.map((each) => ({ ...each, key: each.revision }))}
      columns=${columns} empty=${t('Nothing is published yet.')} />
    ${linked && html`<${RevisionChanges} config=${config} revision=${linked} onClose=${closeLinked} />`}
    ${compared && html`<${Comparison} config=${config} version=${compared} onClose=${() => setCompared(null)} />`}
    ${restored && html`<${ReplaceDialog} config=${config} version=${restored} run=${restore} button=${t('Restore')}
      title=${t('Restore revision {0}', revisionText(restored.revision))} onClose=${() => setRestored(null)} />`}</section>`;
}
