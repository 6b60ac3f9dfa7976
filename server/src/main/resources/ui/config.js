// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The page of one configuration.
import { html, useEffect, useState } from './preact.js';
import { call, incomplete, root, useCall } from './api.js';
import { Checked } from './config-check.js';
import { Difference } from './difference.js';
import { Action, address, Dialog, Failure, Form, Table } from './parts.js';
import { Rollout, StartRollout } from './rollout.js';
import { clock, count, number, t } from './text.js';

/** Browsers keep about 5 MB for all drafts together. */
const MAX_DRAFT = 200_000;
const TYPES = ['text', 'yaml', 'json', 'properties', 'toml', 'xml', 'html'];

const pathOf = ({ namespace, group, dataId }) => `#/config/${[namespace, group, dataId].map(encodeURIComponent).join('/')}`;

/** What the keys of drafts begin with. */
// Servers under different sub-paths of one host share the browser's storage.
const DRAFT = `${root}draft `;

/** Removes the drafts of everybody else who has used this browser. After a logout the user is ''. */
export function keepDraftsOf(user) {
  if ((localStorage.getItem(`${root}drafts of`) ?? '') === user) return;
  Object.keys(localStorage).filter((key) => key.startsWith(DRAFT)).forEach((key) => localStorage.removeItem(key));
  localStorage.setItem(`${root}drafts of`, user);
}

/** Edits the content and publishes it, if nobody else has published another one meanwhile. */
function Editor({ id, current }) {
  const [base, setBase] = useState(null);
  const [text, setText] = useState('');
  const [type, setType] = useState('');
  const [note, setNote] = useState(null);
  const [message, setMessage] = useState('');
  const [error, setError] = useState(null);
  const revision = current?.revision ?? '0';
  const draft = `${DRAFT}${pathOf(id)}`;
  const edit = (next) => {
    setText(next);
    if (next.length < MAX_DRAFT) localStorage.setItem(draft, next);
  };
  const load = async () => {
    const found = current ? await call('Config/Get', { key: id, revision }) : { content: '' };
    setBase({ revision, content: found.content ?? '', encryptedDataKey: found.encryptedDataKey });
    setText(found.content ?? '');
    // Text is the default, and choosing it would turn the check by name off.
    setType(found.type === 'text' ? '' : found.type ?? '');
    setNote(null);
    setError(null);
    return found.content ?? '';
  };
  const discard = async () => {
    localStorage.removeItem(draft);
    await load();
  };
  const start = async () => {
    const published = await load();
    const saved = localStorage.getItem(draft);
    if (saved === null || saved === published) return;
    setText(saved);
    setNote(html`<div class="notice" role="status"><span>${t('This is your draft. It is not published.')}</span><${Action} run=${discard}>${t('Discard')}<//></div>`);
  };
  useEffect(() => {
    start().catch(setError);
  }, []);
  if (!base) return html`<section class="card"><${Failure} error=${error} /></section>`;
  // Without its key, nobody could read an encrypted content.
  const request = { key: id, content: text, type: type || undefined, strict: true, encryptedDataKey: base.encryptedDataKey };
  const check = async () => {
    setNote(null);
    setError(null);
    const { check: result } = await call('Config/Publish', { ...request, checkOnly: true });
    setNote(html`${result.checkedAs && html`<p class="good" role="status">${t('The syntax is valid {0}.', result.checkedAs)}</p>`}<${Checked} check=${result} />`);
  };
  const onRolloutStarted = async (started) => {
    await discard();
    setNote(html`<${Checked} check=${started.check} />`);
  };
  const publish = (force) => async () => {
    setNote(null);
    setError(null);
    try {
      const published = await call('Config/Publish', { ...request, message, expectedRevision: base.revision, force });
      setBase({ ...base, revision: published.revision, content: text });
      localStorage.removeItem(draft);
      setMessage('');
      setNote(html`<p class="good" role="status">${t('Published as revision {0}.', count(published.revision))}</p><${Checked} check=${published.check} />`);
    } catch (failure) {
      setError(failure);
    }
  };
  const isBehind = number(revision) > number(base.revision);
  return html`<section class="card"><h2>${t('Content')}</h2>
    ${isBehind && html`<div class="notice" role="status"><span>${t('Someone else has published a newer version.')}</span><${Action} run=${discard}>${t('Load it')}<//></div>`}
    <textarea class="mono" rows="16" spellcheck="false" aria-label=${t('Content')} value=${text} onInput=${(event) => edit(event.target.value)}></textarea>
    <div class="row">
      <label>${t('Type')}<select value=${type} onChange=${(event) => setType(event.target.value)}>
        ${[...new Set(['', ...TYPES, type])].map((each) => html`<option value=${each}>${each || t('automatic')}</option>`)}</select></label>
      <label>${t('Reason')}<input value=${message} maxlength="1024" onInput=${(event) => setMessage(event.target.value)} /></label>
      <${Action} run=${check}>${t('Check')}<//>
      <button type="button" onClick=${() => setNote(html`<${Difference} before=${base.content} after=${text} />`)}>${t('Compare')}</button>
      <button type="button" class="main" disabled=${isBehind} onClick=${publish(false)}>${t('Publish')}</button>
      ${error?.message.includes('force') && html`<button type="button" onClick=${publish(true)}>${t('Publish anyway')}</button>`}
    </div><${Failure} error=${error} />${note}
    <${StartRollout} publish=${{ ...request, message, expectedRevision: base.revision }} onStarted=${onRolloutStarted} />
    <${Gray} published=${request} /></section>`;
}

const ruleText = ({ addresses, tag, label, percent } = {}) => (addresses ? t('addresses {0}', addresses)
  : tag ? t('tag {0}', tag) : label ? t('label {0}', label) : t('{0} % of all clients', percent ?? 0));

const connectedFrom = (row) => (row.port ? address({ ip: row.address, port: row.port }) : row.address);
const listenerAddress = (row) => (row.reportedIp ? t('{0} via {1}', row.reportedIp, connectedFrom(row)) : connectedFrom(row));

/** Publishes the content in the editor for some clients only, and shows before whom it will reach. */
function Gray({ published }) {
  const [kind, setKind] = useState('percent');
  const [value, setValue] = useState('');
  const isComplete = kind === 'percent' ? /^\d{1,3}$/.test(value) && value <= 100 : kind === 'label' ? /.=./.test(value) : value !== '';
  const rule = isComplete ? { [kind]: kind === 'percent' ? Number(value) : value } : undefined;
  const { data, error } = useCall('Config/ListListeners', value || kind !== 'percent' ? { key: published.key, rule } : null, 'tick');
  const listeners = data?.listeners ?? [];
  const reached = listeners.filter((each) => each.reached);
  const offered = { label: listeners.filter((each) => each.app).map((each) => `app=${each.app}`), addresses: listeners.map((each) => each.reportedIp ?? each.address) };
  const [result, setResult] = useState(null);
  const submit = async ({ gray, force }) => {
    setResult(null);
    setResult(await call('Config/Publish', { ...published, gray, rule, force: Boolean(force) }));
  };
  const limits = { percent: { type: 'number', min: 0, max: 100 }, label: { pattern: '.+=.+' } };
  return html`<details><summary>${t('Gray release to selected clients')}</summary>
    <${Form} submit=${submit} button=${t('Publish for them')}>
      <label>${t('Gray release name')}<input name="gray" placeholder="trial" required /></label>
      <label>${t('Clients')}<select value=${kind} onChange=${(event) => setKind(event.target.value)}><option value="percent">${t('a share in percent')}</option>
        <option value="addresses">${t('addresses, separated by commas')}</option><option value="tag">${t('a tag')}</option>
        <option value="label">${t('a label=value')}</option></select></label>
      <label>${t('Value')}<input key=${kind} list="offered" required value=${value} ...${limits[kind]} onInput=${(event) => setValue(event.target.value)} /></label>
      <datalist id="offered">${[...new Set(offered[kind])].map((each) => html`<option value=${each}></option>`)}</datalist>
      <label class="inline"><input name="force" type="checkbox" />${t('Skip the check')}</label>
    <//>
    ${result && html`<${Checked} check=${result.check} />`}
    <${Failure} error=${incomplete(data)} />
    ${rule && (error ? html`<${Failure} error=${error} />` : data && html`<p class=${reached.length ? '' : 'bad'} role="status">${t('It reaches {0} of {1} applications that listen now.', count(reached.length), count(listeners.length))}
      ${' '}<span class="mono">${reached.slice(0, 20).map((each) => `${listenerAddress(each)} ${each.app ?? ''}`).join(', ')}</span></p>`)}</details>`;
}

function Grays({ id, grays, current }) {
  const promote = (gray) => async () => {
    const { content, type, encryptedDataKey } = await call('Config/Get', { key: id, gray });
    await call('Config/Publish', { key: id, content, type, encryptedDataKey, message: gray, expectedRevision: current?.revision ?? 0 });
    await call('Config/Delete', { key: id, gray });
  };
  const rows = grays.map((each) => ({ ...each, key: each.gray }));
  return rows.length > 0 && html`<section class="card"><h2>${t('Gray releases')}</h2>
    <${Table} caption=${t('Gray releases')} rows=${rows} empty="" columns=${[
      [t('Name'), (row) => row.gray],
      [t('Clients'), (row) => ruleText(row.rule)],
      [t('Revision'), (row) => count(row.revision), 'number'],
      ['', (row) => html`<${Action} label=${t('Publish {0} for all', row.gray)} question=${t('All applications get this content at once.')} run=${promote(row.gray)}>${t('Publish for all')}<//>
        ${' '}<${Action} label=${t('End {0}', row.gray)} question=${t('These applications return to the main version.')} run=${() => call('Config/Delete', { key: id, gray: row.gray })}>${t('End')}<//>`, 'actions'],
    ]} /></section>`;
}

/** Compares a version with another one: at first with the one in force. */
function Earlier({ id, version, versions, current, onClose }) {
  const [other, setOther] = useState((current ?? version).revision);
  const before = useCall('Config/Get', { key: id, revision: version.revision }, 'never');
  const after = useCall('Config/Get', { key: id, revision: other }, 'never');
  return html`<${Dialog} title=${t('Compare revision {0}', count(version.revision))} onClose=${onClose}>
    <label>${t('With revision')}<select value=${other} onChange=${(event) => setOther(event.target.value)}>
      ${versions.filter((each) => !each.removed).map((each) => html`<option value=${each.revision}>${count(each.revision)}, ${clock(each.changedAtMs)}</option>`)}</select></label>
    <${Failure} error=${before.error ?? after.error} />
    ${before.data && after.data && html`<${Difference} before=${before.data.content ?? ''} after=${after.data.content ?? ''} />`}<//>`;
}

function History({ id, versions, current }) {
  const [compared, setCompared] = useState(null);
  const restore = ({ revision }) => () => call('Config/Rollback', { key: id, toRevision: revision, expectedRevision: current?.revision ?? 0 });
  const what = (row) => (row.removed ? t('removed') : row.gray ? t('gray release: {0}', row.gray) : row.revision === current?.revision ? t('current') : '');
  const rows = versions.map((each) => ({ ...each, id: each.key, key: each.revision }));
  return html`<section class="card"><h2>${t('History')}</h2>
    <${Table} caption=${t('History')} rows=${rows} empty=${t('Nothing is published yet.')} columns=${[
      [t('Revision'), (row) => count(row.revision), 'number'],
      [t('Time'), (row) => clock(row.changedAtMs)],
      [t('Who'), (row) => row.author || row.address],
      [t('Reason'), (row) => row.message],
      [t('State'), what],
      ['', (row) => !row.removed && html`<button type="button" aria-label=${t('Compare revision {0}', count(row.revision))} onClick=${() => setCompared(row)}>${t('Compare')}</button>
        ${row.revision !== current?.revision && html` <${Action} label=${t('Restore revision {0}', count(row.revision))} question=${t('All applications get this content at once.')} run=${restore(row)}>${t('Restore')}<//>`}`, 'actions'],
    ]} />
    ${compared && html`<${Earlier} id=${id} version=${compared} versions=${versions} current=${current} onClose=${() => setCompared(null)} />`}</section>`;
}

function listenerState({ state, error, current }) {
  if (state === 'STATE_REJECTED') return t('rejected: {0}', error);
  if (state === 'STATE_APPLIED') return t('applied');
  return current ? t('delivered') : t('behind');
}

function Listeners({ id }) {
  const { data, error } = useCall('Config/ListListeners', { key: id }, 'tick');
  const rows = (data?.listeners ?? []).map((each, index) => ({ ...each, key: `${each.address} ${index}` }));
  return html`<section class="card"><h2>${t('Listeners')}</h2><${Failure} error=${error ?? incomplete(data)} />
    ${rows.length > 0 && html`<p class=${data.behind || rows.some((row) => row.error) ? 'bad' : 'soft'}>${t('{0} of {1} have the content that they should have.', count(rows.length - number(data.behind)), count(rows.length))}</p>`}
    ${data && html`<${Table} caption=${t('Listeners')} rows=${rows} empty=${t('No application listens now.')} columns=${[
      [t('Address'), (row) => html`<span class="mono">${listenerAddress(row)}</span>`],
      [t('Application'), (row) => row.app],
      [t('User'), (row) => row.user],
      [t('Has revision'), (row) => (row.revision ? count(row.revision) : ''), 'number'],
      [t('State'), (row) => html`<span class=${row.current && !row.error ? 'good' : 'bad'}>${listenerState(row)}</span> ${row.gray}`],
      [t('Server'), (row) => row.server],
    ]} />`}</section>`;
}

export function Config({ path }) {
  const id = { namespace: path[0], group: path[1], dataId: path[2] };
  const { data, error } = useCall('Config/History', { key: id }, 'tick');
  const { data: rollout, reload } = useCall('Config/GetRollout', { key: id }, 'tick');
  const newest = (data?.versions ?? []).find((each) => !each.gray);
  const current = newest?.removed ? undefined : newest;
  const remove = async () => {
    await call('Config/Delete', { key: id, expectedRevision: current.revision });
    location.hash = '#/configs';
  };
  return html`<div class="head"><h1>${id.dataId}</h1><span class="soft">${t('Group {0}, namespace {1}', id.group, id.namespace)}</span>
      ${current && html`<${Action} label=${t('Delete {0}', id.dataId)} run=${remove}
        question=${t('Listeners are notified of the deletion. The history is kept for a while.')}>${t('Delete')}<//>`}</div>
    <${Failure} error=${error} />
    ${data && html`<${Editor} id=${id} current=${current} />
      ${rollout && html`<${Rollout} id=${id} data=${rollout} reload=${reload} />`}
      <${Grays} id=${id} grays=${(data.grays ?? []).filter((each) => each.revision !== rollout?.revision)} current=${current} />
      <${Listeners} id=${id} />
      <${History} id=${id} versions=${data.versions ?? []} current=${current} />`}`;
}
