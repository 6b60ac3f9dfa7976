// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The page about deployments: deregistrations, and drains of machines, zones and applications.
import { html, useRef, useState } from './preact.js';
import { call, incomplete, useCall } from './api.js';
import { Action, address, Failure, Form, NamespaceField, ServiceLink, Table } from './parts.js';
import { clock, count, t } from './text.js';

const kinds = { ip: t('Host (IP address)'), zone: t('Zone'), app: t('Application') };
const losses = { LOSS_ALL: t('no healthy instance left'), LOSS_MORE_THAN_HALF: t('loses more than half') };

const within = (selector, scope) => (scope ? { scoped: { ...selector, scope } } : selector);

function Effect({ effect }) {
  const rows = (effect.services ?? []).map((each) => ({ ...each, key: JSON.stringify(each.service) }));
  const note = (row) => [
    row.problem ?? (row.behind && t('Not complete yet. Subscribers behind: {0}.', row.behind)),
    losses[row.loss],
    row.emptiedClusters && t('no healthy instance left in cluster {0}', row.emptiedClusters.join(', ')),
    row.unhealthyListed && t('protection threshold reached: consumers get {0} unhealthy', row.unhealthyListed),
    row.fallsBackTo && t('consumers get the instances of {0}', row.fallsBackTo),
    row.inheritedBy && t('inherited by {0}', row.inheritedBy.join(', ')),
    row.ignoringEmptyList && t('may ignore the empty list and keep calling: {0}', row.ignoringEmptyList.join(', ')),
  ].filter(Boolean).join('; ');
  const callers = (row) => [...(row.callers ?? []), row.polled && t('(polled)'), row.callersProblem && t('(others not known)')];
  return html`<${Table} caption=${t('Effect')} rows=${rows} empty="" columns=${[
    [t('Service'), (row) => html`<${ServiceLink} service=${row.service} />`],
    [t('Namespace'), (row) => row.service.namespace],
    [t('Group'), (row) => row.service.group],
    [t('Instances'), (row) => count(row.instances), 'number'],
    [t('Healthy'), (row) => count(row.healthyBefore), 'number'],
    [t('Afterwards'), (row) => count(row.healthyAfter), 'number'],
    [t('Affected consumers'), (row) => callers(row).filter(Boolean).join(', ')],
    [t('Problem'), (row) => html`<span class="bad">${note(row)}</span>`],
  ]} />${effect.similar?.map((name) => html`<p class="bad">${t('Not selected: {0}, which differs only in case or blanks.', JSON.stringify(name))}</p>`)}
  ${effect.migrating && html`<p class="bad">${t('A migration is running. Before you stop an instance, make sure that it is disabled in the source too.')}</p>`}`;
}

/** A drain is always rehearsed first. */
function Rehearsal({ onDrained }) {
  const [shown, setShown] = useState(null);
  const [namespace, setNamespace] = useState('');
  const edits = useRef(0);
  // The button must never drain something other than what the form shows.
  const forget = () => {
    edits.current++;
    setShown(null);
  };
  const rehearse = async ({ by, value, group, reason, hold }) => {
    setShown(null);
    const before = edits.current;
    const scope = (namespace || group.trim()) && { namespace: namespace || '*', group: group.trim() };
    const selector = within({ [by]: value.trim() }, scope);
    const effect = await call('Drains/Rehearse', { selector });
    if (edits.current === before) setShown({ selector, effect, reason: reason.trim(), hold: Boolean(hold) });
  };
  const isEmptied = shown?.effect.services.some((each) => each.loss === 'LOSS_ALL');
  const force = isEmptied || shown?.effect.services.some((each) => each.needsForce);
  const harm = isEmptied ? t('Some services will have no healthy instance.') : t('Some consumers will get unhealthy instances, or none.');
  const drain = async () => {
    setShown({ ...shown, isDrained: true, effect: await call('Drains/Drain', { selector: shown.selector, force, hold: shown.hold || undefined, reason: shown.reason || undefined }) });
    onDrained();
  };
  return html`<section class="card" onInput=${forget}><h2>${t('Drain a host, zone or application')}</h2>
    <${Form} submit=${rehearse} button=${t('Dry run')}>
      <label>${t('Kind')}<select name="by">${Object.entries(kinds).map(([by, name]) => html`<option value=${by}>${name}</option>`)}</select></label>
      <label>${t('Value')}<input name="value" maxlength="128" required /></label>
      <${NamespaceField} value=${namespace} onChange=${(event) => setNamespace(event.target.value)} />
      <label>${t('Group')}<input name="group" placeholder=${t('all')} /></label>
      <label>${t('Reason')}<input name="reason" maxlength="256" /></label>
      <label class="inline"><input name="hold" type="checkbox" /> ${t('Hold: also drain instances that register later')}</label>
    <//>
    ${shown && html`<${Effect} effect=${shown.effect} /><p>${shown.effect.complete
      ? html`<span class="good" role="status">${t('All subscribers have the new list. Let running requests finish, then stop the application.')}</span>`
      : html`<${Action} main run=${drain} question=${!shown.isDrained && (force ? harm : t('Consumers lose {0} instances at once.', count(shown.effect.instances)))}>${shown.isDrained ? t('Wait again') : t('Drain')}<//>`}</p>`}
  </section>`;
}

function Deregistrations() {
  const { data } = useCall('Operator/GetServer', { allServers: true }, 'tick');
  return data && html`<section class="card"><h2>${t('Deregistrations')}</h2><${Failure} error=${incomplete(data)} />
    <p class="soft">${t('A deregistration completes when all subscribers have the new list, or after {0}.', t('{0} s', data.limits['deregistration-wait'] / 1000))}</p>
    <dl><dt>${t('Confirmed by all subscribers')}</dt><dd>${count(data.confirmedDeregistrations)}</dd>
      <dt>${t('Completed without confirmation')}</dt><dd class=${data.unconfirmedDeregistrations ? 'bad' : ''}>${count(data.unconfirmedDeregistrations)}</dd></dl></section>`;
}

/** A row for each namespace and group of a drain. Unless there is exactly one, the first row is the whole drain. A held drain ends only as a whole. */
function rowsOf({ selector, instances, details = {}, parts = [] }) {
  if (selector.instance) {
    const { service, key } = selector.instance;
    const name = `${service.name} ${address(key)}`;
    return { by: 'instance', value: name, name, scope: service, instances, details, selector, key: JSON.stringify(selector) };
  }
  const { scope, ...kind } = selector.scoped ?? selector;
  const [[by, value]] = Object.entries(kind);
  if (details.hold) return { by, value, name: value, scope, instances, details, selector, key: JSON.stringify(selector) };
  return (parts.length === 1 ? parts : [{ instances }, ...parts]).map((part) => {
    const name = part.scope ? `${value} (${part.scope.namespace}/${part.scope.group})` : value;
    return { ...part, by, value, name, details, selector: within(selector, part.scope), key: `${by} ${name}` };
  });
}

export function Deployments() {
  const { data, error, reload } = useCall('Drains/ListDrains', { scope: { namespace: '*' } });
  const rows = [...(data?.drains ?? []), ...(data?.singleDrains ?? [])].flatMap(rowsOf);
  const undrain = ({ selector }) => async () => {
    await call('Drains/Undrain', { selector });
    reload();
  };
  return html`<div class="head"><h1>${t('Deployments')}</h1></div>
    <${Rehearsal} onDrained=${() => reload?.()} />
    <section class="card"><h2>${t('Active drains')}</h2><${Failure} error=${error} />
      ${data && html`<${Table} caption=${t('Active drains')} rows=${rows} empty=${t('None.')} columns=${[
        [t('Kind'), (row) => kinds[row.by] ?? t('Instance')],
        [t('Value'), (row) => row.value],
        [t('Namespace'), (row) => row.scope?.namespace ?? t('all')],
        [t('Group'), (row) => row.scope?.group ?? t('all')],
        [t('Instances'), (row) => count(row.instances), 'number'],
        [t('Ends'), (row) => (row.details.hold ? t('only by undrain') : t('when its instances are gone'))],
        [t('Author'), (row) => row.details.author],
        [t('Time'), (row) => row.details.sinceMs && clock(row.details.sinceMs)],
        [t('Reason'), (row) => row.details.reason],
        ['', (row) => html`<${Action} label=${t('Undrain {0}', row.name)} run=${undrain(row)}>${t('Undrain')}<//>`, 'actions'],
      ]} />`}</section>
    <${Deregistrations} />`;
}
