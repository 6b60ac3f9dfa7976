// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The dialog that previews and imports a file of configurations.
import { html, useRef, useState } from './preact.js';
import { call, lookUp, useCall } from './api.js';
import { Checked, hasWarnings, Warnings } from './config-check.js';
import { nameOf, Outcome, SelectedNamespace, WarningCount } from './config-parts.js';
import { warningsOf } from './config-warnings.js';
import { Difference } from './difference.js';
import { Action, Badge, Dialog, Failure, Form, reveal, Table } from './parts.js';
import { fromServer, t } from './text.js';

/**
 * @typedef {{key: import('./config-parts.js').ConfigKey, effect?: keyof effects, problem?: string, check?: object,
 *   codedProblem?: Parameters<typeof fromServer>[1], endsRollout?: boolean, md5?: string,
 *   deleted?: boolean, rejected?: boolean, content?: string, writeWarnings?: {warnings?: string[]}}} Imported
 * @typedef {{configs?: Imported[], plan: string, refused?: boolean, warnings?: string[], leftOut?: string[]}} DryRun
 */

const MAX_FILE_BYTES = 10 << 20;

const effects = {
  EFFECT_ADDED: t('added'),
  EFFECT_REPLACED: t('replaced'),
  EFFECT_SKIPPED: t('exists already, skipped'),
  EFFECT_UNCHANGED: t('unchanged'),
};

/** @type {(config: Imported, isRefused?: boolean) => string} */
function effectOf({ effect, deleted, rejected }, isRefused) {
  if (rejected) return t('cannot be imported');
  if (deleted) return t('was deleted, skipped');
  if (isRefused && effect === 'EFFECT_SKIPPED') return t('exists already with other content');
  return effect ? effects[effect] : t('left out');
}

/** @param {Imported} config */
const isChange = ({ effect }) => ['EFFECT_ADDED', 'EFFECT_REPLACED'].includes(effect ?? '');

/** What the file would change in the present content. @param {{config: Imported}} props */
function Changes({ config: { key, content } }) {
  const [isOpen, setOpen] = useState(false);
  const { data, error } = useCall('Config/Get', isOpen ? { key, stable: true } : null, 'never', lookUp);
  return html`<details onToggle=${() => setOpen(true)}><summary>${t('Changes')}</summary><${Failure} error=${error} />
    ${data && html`<${Difference} before=${data.content ?? ''} after=${content} />`}</details>`;
}

/** @type {(isRefused?: boolean) => import('./table.js').Column<{config: Imported}>[]} */
const columnsOf = (isRefused) => [
  [t('Name (data ID)'), ({ config }) => config.key.dataId],
  [t('Group'), ({ config }) => config.key.group],
  [t('Effect'), ({ config }) => html`${effectOf(config, isRefused)}
    ${config.endsRollout && html` <${Badge} kind="warn">${t('The running rollout ends.')}<//>`}`],
  [t('Details'), ({ config }) => html`<span class="bad">${fromServer(config.problem, config.codedProblem)}</span>
    ${isChange(config) && html`<div class="config-check"><${Checked} check=${config.check} />
      <${Warnings} ...${config.writeWarnings} /></div>`}
    ${config.content !== undefined && html`<${Changes} config=${config} />`}`],
];

/** @type {(file: File) => Promise<string>} */
const base64Of = (file) => new Promise((resolve, reject) => {
  const reader = new FileReader();
  reader.onload = () => resolve(String(reader.result).split(',')[1] ?? '');
  reader.onerror = () => reject(reader.error);
  reader.readAsDataURL(file);
});

/** @param {DryRun} result */
async function addWarnings({ configs = [] }) {
  const changes = configs.filter(isChange);
  const found = await warningsOf(changes.map(({ key, md5, effect }) => ({ key, md5, creates: effect === 'EFFECT_ADDED' })));
  found.forEach((writeWarnings, index) => Object.assign(changes[index], { writeWarnings }));
}

/** @param {{request: {namespace: string}, result: DryRun, onDone: (note: string) => void}} props */
function Preview({ request, result, onDone }) {
  const [error, setError] = useState(null);
  const { configs = [], leftOut = [] } = result;
  const force = configs.some((each) => each.problem);
  const changes = configs.filter(isChange).length;
  const warned = configs.filter((each) => each.problem || each.endsRollout || hasWarnings(each.writeWarnings));
  const obstacle = result.refused
    ? t('Nothing can be imported, because some configurations already exist. Choose to skip or replace them.')
    : configs.some((each) => each.rejected) && t('Nothing can be imported until you have corrected or removed the marked configurations in the file.');
  const publish = () => call('Config/Import', { ...request, force, expectedPlan: result.plan })
    .then(() => onDone(t('Imported into {0}: {1} of {2}.', request.namespace, changes, configs.length)), setError);
  if (error?.code === 'aborted') {
    const message = t('Configurations have changed since the preview. Nothing was imported. Preview again.');
    return html`<${Outcome} error=${{ message }} />`;
  }
  if (error) return html`<${Outcome} error=${error} />`;
  return html`<${Warnings} ...${result} />
    ${configs.length > 1 && html`<${WarningCount} configs=${warned.length} />`}
    <${Table} caption=${t('Preview')} columns=${columnsOf(result.refused)} filter=${false}
      rows=${configs.map((config) => ({ key: nameOf(config.key), config }))} />
    ${leftOut.map((entry) => html`<p class="soft">${t('Left out: {0}', entry)}</p>`)}
    ${obstacle
      ? html`<p class="bad" role="status" ref=${reveal}>${obstacle}</p>`
      : html`<${Action} confirms main=${!force && !configs.some((each) => each.endsRollout)} run=${publish}>
        ${force ? t('Publish anyway') : t('Import')}<//>`}`;
}

/** @param {{onClose: () => void, onDone: (note: string) => void}} props */
export function Import({ onClose, onDone }) {
  const [preview, setPreview] = useState(null);
  // A field may also change while the server prepares the preview.
  const edits = useRef(0);
  const discard = () => {
    edits.current += 1;
    setPreview(null);
  };
  /** @param {{file: File}} fields */
  const submit = async ({ file, ...fields }) => {
    discard();
    const edit = edits.current;
    if (file.size > MAX_FILE_BYTES) {
      throw new Error(`${t('file: {0} bytes (expected: at most 10 MiB)', file.size)}. ${
        t('For a database, dump only the tables config_info and tenant_info.')}`);
    }
    const request = { archive: await base64Of(file), ...fields, strict: true };
    const result = await call('Config/Import', { ...request, checkOnly: true, listUnusable: true });
    await addWarnings(result);
    if (edit === edits.current) setPreview({ request, result });
  };
  return html`<${Dialog} wide=${Boolean(preview)} title=${t('Import configurations')} namespace=${preview?.request.namespace} onClose=${onClose}>
    <p class="soft">${t('The file is an export of this console or of Nacos, or a database dump of Nacos.')}
      ${' '}${t('All its configurations are published together, or none.')}</p>
    <div class="config-form" onInput=${discard}><${Form} secondary submit=${submit} button=${t('Preview')}>
      <label>${t('File')}<input name="file" type="file" accept=".zip,.sql" required /></label>
      <${SelectedNamespace} />
      <label>${t('Group')}<input name="group" placeholder=${t('automatic')} /></label>
      <label>${t('Source namespace of a dump')}<input name="sourceNamespace" placeholder=${t('automatic')} /></label>
      <label>${t('Existing configurations')}<select name="existing">
        <option value="EXISTING_CONFIGS_REFUSE">${t('reject the import')}</option>
        <option value="EXISTING_CONFIGS_SKIP">${t('skip them')}</option>
        <option value="EXISTING_CONFIGS_REPLACE">${t('replace them')}</option></select></label>
    <//></div>
    ${preview && html`<${Preview} ...${preview} onDone=${onDone} />`}
  <//>`;
}
