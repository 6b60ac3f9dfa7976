// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The page about a move from another registry.
import { html } from './preact.js';
import { call, useCall } from './api.js';
import { Action, Failure, Form, Scope, Table } from './parts.js';
import { namespace as selectedNamespace } from './route.js';
import { count, duration, fromServer, number, t } from './text.js';

/** The lengths at which the server cuts its lists. */
const LIMITS = { findings: 1000, differences: 100, clients: 100, services: 1000 };

const kinds = () => ({ KIND_PROBLEM: t('problem'), KIND_CONFLICT: t('conflict'), KIND_DIFFERENCE: t('difference'), KIND_NOTE: t('note') });

function Findings({ caption, findings = [], truncated, empty }) {
  return html`<section class="card"><h2>${caption}</h2>
    <${Table} caption=${caption} rows=${findings.map((each, key) => ({ ...each, key }))} truncated=${truncated} empty=${empty} columns=${[
      [t('Kind'), (row) => html`<span class=${row.kind === 'KIND_PROBLEM' ? 'bad' : ''}>${kinds()[row.kind]}</span>`],
      [t('Target'), (row) => fromServer(row.subject, row.codedSubject)],
      [t('Reason'), (row) => fromServer(row.text, row.codedText)],
    ]} /></section>`;
}

function Source({ source, act }) {
  const submit = ({ only, readOnly, ...rest }) => act(readOnly ? 'CheckSourceReadOnly' : 'CheckSource', { ...rest, namespaces: only.split(/[ ,]+/).filter(Boolean) });
  return html`<section class="card"><p>${t('The check is a dry run: it shows what the source registry contains and what would differ here.')}</p>
    <${Form} submit=${submit} button=${t('Check')}>
      <label>${t('Address')}<input name="source" size="32" defaultValue=${source} placeholder="nacos://10.0.0.1:8848" required /></label>
      <label>${t('User')}<input name="user" autocomplete="off" /></label>
      <label>${t('Password')}<input name="password" type="password" autocomplete="new-password" /></label>
      <label>${t('Namespaces')}<input name="only" placeholder=${t('all')} /></label>
      <label class="inline"><input type="checkbox" name="readOnly" defaultChecked />${t('Never write to the source registry')}</label>
    <//></section>`;
}

function Checked({ status: { source, check, readOnly }, act }) {
  const has = (kind) => check.findings?.some((each) => each.kind === kind);
  const start = ({ conflicts, history, reserve }) => act(readOnly ? 'StartMoveReadOnly' : 'StartMove', { conflicts, history: Boolean(history), reserve: Boolean(reserve) });
  const column = (title, field) => [title, (row) => count(row[field]), 'number'];
  return html`${check.product && html`<section class="card"><h2>${check.product}</h2>
      <${Table} caption=${t('Namespaces')} rows=${(check.namespaces ?? []).map((each) => ({ ...each, key: each.id }))} empty="" columns=${[
        [t('Namespace'), (row) => row.id],
        column(t('Services'), 'services'),
        column(t('Ephemeral instances'), 'ephemeralInstances'),
        column(t('Persistent instances'), 'persistentInstances'),
        column(t('Configurations'), 'configs'),
        column(t('Earlier versions'), 'versions'),
        column(t('Gray versions'), 'grayVersions'),
      ]} />
      <ul class="plain">${Object.entries(check.clients ?? {}).sort().map(([version, clients]) => html`<li>${version}: ${count(clients)}</li>`)}</ul></section>`}
    <${Findings} caption=${t('Findings')} findings=${check.findings} truncated=${check.findings?.length >= LIMITS.findings}
      empty=${t('The check found no differences.')} />
    ${!has('KIND_PROBLEM') && html`<section class="card"><${Form} submit=${start} button=${readOnly ? t('Start read-only migration') : t('Start migration')}>
      ${has('KIND_CONFLICT') && html`<label>${t('In a conflict, keep')}<select name="conflicts" required><option value=""></option>
        <option value="CONFLICTS_THEIRS">${t('the value of the source registry')}</option><option value="CONFLICTS_OURS">${t('the value here')}</option><option value="CONFLICTS_NEWEST">${t('the newer value')}</option></select></label>`}
      <label class="inline"><input type="checkbox" name="history" />${t('Copy earlier versions, too')}</label>
      ${source.startsWith('roster:') && html`<label class="inline"><input type="checkbox" name="reserve" />${t('Multi-datacenter failover')}</label>`}
    <//></section>`}`;
}

function Finish({ status, act }) {
  const isUnknown = status.clientsThereUnknown || status.clientsHereUnknown || status.usageUnknown;
  const warning = status.finishWarning ? `${t('Before you finish: {0}.', fromServer(status.finishWarning, status.codedFinishWarning))} ` : '';
  return html`<${Action} namespace=${null} question=${warning + t('Syncing stops, and the replicated instances are removed.')} run=${() => act('FinishMove', { requiresComparison: true })}>${t('Finish')}<//>
    ${isUnknown && !(status.sourceStopped && status.sourceCanStop) && html`<${Action} namespace=${null} question=${warning + t('Syncing stops even if the registries differ or both have clients.')} run=${() => act('FinishMove', { force: true })}>${t('Force finish')}<//>`}`;
}

function ReadOnly({ status, act }) {
  return html`<section class="card"><h2>${t('Read-only migration')}</h2>
    <p>${t('Nothing is written to the source registry. Enable writes before you redeploy or redirect clients: the changes made here, listed as differences below, are then sent, and deletions are held.')}</p>
    <${Form} submit=${(account) => act('EnableWrites', account)} button=${t('Enable writes')}>
      <label>${t('User')}<input name="user" autocomplete="off" placeholder=${t('the same account')} /></label>
      <label>${t('Password')}<input name="password" type="password" autocomplete="new-password" /></label>
    <//>
    <p class="row"><${Finish} status=${status} act=${act} /></p></section>`;
}

const heldReasons = () => ({
  REASON_MISSING_IN_SOURCE: t('missing in the source registry'),
  REASON_OLDER_IN_SOURCE: t('older in the source registry'),
  REASON_DELETED_WHILE_READ_ONLY: t('deleted here while read-only'),
  REASON_DELETED_IN_COPIED_DIRECTORY: t('deleted here before the data directory was copied'),
  REASON_CONFLICT: t('each side has its own value'),
  REASON_ACCOUNT_DIFFERS: t('the accounts differ'),
});

function Held() {
  const { data: held, error, reload } = useCall('Move/ListHeldChanges', {}, 'tick');
  const resolve = (id, decision) => async () => {
    const result = await call('Move/ResolveHeldChanges', { ids: [id], decision });
    if (!result.resolved?.length) throw new Error(result.failures?.[id] ?? result.problem);
    await reload();
  };
  const keeping = (row) => (row.codedSubject?.code === 'SOURCE_USERS'
    ? t('The user stays in Roster, and is not copied back.')
    : t('The value is copied to the other side.'));
  const effect = (row) => (row.direction === 'DIRECTION_TO_SOURCE' ? t('The value is deleted in the source registry.') : t('The value here is deleted, or replaced with that of the source registry.'));
  if (!held?.changes?.length) return html`<${Failure} error=${error} />`;
  return html`<section class="card"><h2>${t('Held changes')} (${count(held.total)})</h2><${Failure} error=${error} />
    ${held.problem && html`<p class="bad">${fromServer(held.problem, held.codedProblem)}</p>`}
    <${Table} caption=${t('Held changes')} rows=${held.changes.map((each) => ({ ...each, key: each.id }))}
      truncated=${held.total > held.changes.length} empty="" columns=${[
      [t('Target'), (row) => `${fromServer(row.subject, row.codedSubject)}, ${fromServer(row.part, row.codedPart)}`],
      [t('Reason'), (row) => heldReasons()[row.reason]],
      [t('Decision'), (row) => row.reason === 'REASON_ACCOUNT_DIFFERS' ? html`<code>roster migrate held --own ${row.id}</code>` : html`<${Action} namespace=${null} question=${keeping(row)} run=${resolve(row.id, 'DECISION_KEEP')}>${t('Keep value')}<//>
        <${Action} namespace=${null} question=${effect(row)} run=${resolve(row.id, 'DECISION_ACCEPT')}>${t('Accept change')}<//>`],
    ]} /></section>`;
}

function Clients({ status, act }) {
  const { sending } = status;
  const asked = [count(sending?.asked), count(sending?.clients)];
  const send = (back) => () => act('SendClients', { back });
  const sendService = ({ name, namespace, group }) => act('SendClients', { service: { name, namespace, group } });
  const warning = status.equalMs === undefined ? `${t('The registries may differ, so clients can get other instances or configurations after they switch.')} ` : '';
  const slowly = t('Clients are redirected in batches. The cut-over stops if an instance does not re-register.');
  return html`<section class="card"><h2>${t('Clients')}</h2>
    ${sending && html`<p role="status">${!sending.running && `${t('Last cut-over:')} `}${sending.back ? t('Asked {0} of {1} {1|client|clients} to return to the source registry.', ...asked) : t('Asked {0} of {1} {1|client|clients} to cut over.', ...asked)}
      ${number(sending.stayed) > 0 && ` ${t('Not cut over: {0}.', count(sending.stayed))}`}
      ${number(sending.unable) > 0 && ` ${t('{0} more cannot be redirected.', count(sending.unable))}`}
      ${sending.problem && html` <span class="bad">${fromServer(sending.problem, sending.codedProblem)}</span>`}</p>`}
    ${status.expectedMs && html`<p>${t('Clients may cut over by themselves for another {0}.', duration(status.expectedMs))}</p>`}
    <${Form} submit=${sendService} button=${t('Cut over its clients')}>
      <label>${t('Service')}<input name="name" required /></label>
      <label>${t('Namespace')}<input name="namespace" defaultValue=${selectedNamespace()} required /></label>
      <label>${t('Group')}<input name="group" defaultValue="DEFAULT_GROUP" /></label>
    <//>
    <p class="row"><${Action} namespace=${null} question=${slowly} disabled=${sending?.running} run=${send(false)}>${t('Cut over all clients')}<//>
      <${Action} namespace=${null} question=${warning + slowly} disabled=${sending?.running} run=${send(true)}>${t('Roll back cut-over')}<//>
      <${Action} disabled=${!sending?.running} run=${() => act('StopSending')}>${t('Stop cut-over')}<//>
      <${Action} namespace=${null} question=${warning + t('For ten minutes, instances stay listed while their clients cut over by themselves.')} run=${() => act('ExpectClients', { minutes: 10 })}>${t('Prepare DNS cut-over')}<//>
      <${Finish} status=${status} act=${act} /></p></section>`;
}

const isRollback = ({ sending }) => sending?.back && !sending.partial;

function RemainingServices({ services }) {
  const caption = t('Services with instances in the source registry');
  return html`<section class="card"><h2>${caption}</h2>
    <${Table} caption=${caption} rows=${services.map((each, key) => ({ ...each, key }))}
      truncated=${services.length >= LIMITS.services} empty="" columns=${[
      [t('Service'), (row) => row.service.name],
      [t('Group'), (row) => row.service.group],
      [t('Namespace'), (row) => row.service.namespace],
      [t('Instances in the source registry'), (row) => count(row.instancesThere), 'number'],
      [t('Instances here'), (row) => count(row.instancesHere), 'number'],
    ]} /></section>`;
}

function Remaining({ status }) {
  const caption = isRollback(status) ? t('Remaining clients here') : t('Remaining clients in the source registry');
  return html`<section class="card"><h2>${caption}</h2>
    <${Table} caption=${caption} rows=${status.remainingClients.map((each, key) => ({ ...each, key }))}
      truncated=${status.remainingClients.length >= LIMITS.clients} empty="" columns=${[
      [t('Client'), (row) => row.id],
      [t('Address'), (row) => row.address],
      [t('Version'), (row) => row.version],
      [t('Cannot be redirected because'), (row) => row.reason && fromServer(row.reason, row.codedReason)],
    ]} /></section>`;
}

function Running({ status, act }) {
  const rows = (status.namespaces ?? []).map((each) => ({ ...each, key: each.id }));
  const sum = (...fields) => rows.reduce((all, row) => all + fields.reduce((own, field) => own + number(row[field]), 0), 0);
  const tile = (value, text, kind) => html`<div class="tile"><strong class=${kind}>${value}</strong><span>${text}</span></div>`;
  const instances = (row) => number(row.instancesHere) + number(row.instancesThere);
  const clients = (value, whyUnknown, text) => (whyUnknown ? tile(t('unknown'), `${text}: ${whyUnknown}`, 'bad') : tile(count(value), text));
  return html`${status.usageUnknown && html`<div class="notice" role="status">${t('It is not known what the clients of the source registry use: {0}', fromServer(status.usageUnknown, status.codedUsageUnknown))}</div>`}
    <div class="tiles">
      ${status.equalMs === undefined ? tile(count(sum('differentServices', 'differentConfigs', 'waiting')), t('differ, or were not compared yet'), 'bad') : tile(duration(status.equalMs), t('without a difference'), 'good')}
      ${clients(status.clientsThere, fromServer(status.clientsThereUnknown, status.codedClientsThereUnknown), t('clients at the source registry'))}
      ${clients(status.clientsHere, fromServer(status.clientsHereUnknown, status.codedClientsHereUnknown), t('clients here'))}
      ${tile(count(status.load?.requestsPerSecond), t('requests per second to {0}', status.source))}
    </div>
    <section class="card"><h2>${t('Namespaces')}</h2><${Table} caption=${t('Namespaces')} rows=${rows} empty=${t('Neither side has anything yet.')} columns=${[
      [t('Namespace'), (row) => row.id],
      [t('Instances here'), (row) => html`<meter min="0" max=${instances(row) || 1} value=${number(row.instancesHere)} aria-label=${t('Instances here')}></meter> ${count(row.instancesHere)} / ${count(instances(row))}`],
      [t('Services in sync'), (row) => count(row.equalServices), 'number'],
      [t('Configurations in sync'), (row) => count(row.equalConfigs), 'number'],
      [t('Different'), (row) => count(number(row.differentServices) + number(row.differentConfigs)), 'number'],
    ]} /></section>
    ${status.differences?.length > 0 && html`<${Held} />`}
    <${status.readOnly ? ReadOnly : Clients} status=${status} act=${act} />
    <${Findings} caption=${t('Differences')} findings=${[...status.differences ?? [], ...status.notes ?? []]}
      truncated=${status.differences?.length >= LIMITS.differences} empty=${t('There are none.')} />
    ${!status.readOnly && !isRollback(status) && status.remainingServices?.length > 0 && html`<${RemainingServices} services=${status.remainingServices} />`}
    ${!status.readOnly && status.remainingClients?.length > 0 && html`<${Remaining} status=${status} />`}`;
}

export function Move() {
  const { data: status, error, reload } = useCall('Move/GetMove', {}, 'tick');
  const act = (method, request) => call(`Move/${method}`, request).then(reload);
  const state = status?.state;
  return html`<div class="head"><h1>${t('Migration')}</h1><${Scope} namespace=${null} /></div><${Failure} error=${error} />
    ${status?.problem && html`<div class="notice" role="status">${fromServer(status.problem, status.codedProblem)}</div>`}
    ${state === 'STATE_FINISHED' && html`<p class="good" role="status">${t('The migration is finished: syncing has stopped.')}</p>`}
    ${state === 'STATE_FINISHED' && status.notes?.length > 0 && html`<${Findings} caption=${t('Findings')} findings=${status.notes} empty="" />`}
    ${status?.nextStep && html`<p>${t('Next: {0}', fromServer(status.nextStep, status.codedNextStep))}</p>`}
    ${status && state !== 'STATE_RUNNING' && html`<${Source} source=${status.source} act=${act} />`}
    ${state === 'STATE_CHECKING' && html`<p role="status">${t('The check is running.')}</p>`}
    ${state === 'STATE_CHECKED' && html`<${Checked} status=${status} act=${act} />`}
    ${state === 'STATE_RUNNING' && html`<${Running} status=${status} act=${act} />`}`;
}
