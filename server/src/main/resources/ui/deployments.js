// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The page about deployments: deregistrations, and drains of machines, zones and applications.
import { html, useEffect, useRef, useState } from './preact.js';
import { call, incomplete, lookUp, lostWarning, useCall } from './api.js';
import { awaitPolls, pollingWait } from './drain-polls.js';
import { drainedText, DrainResult, trafficWarning } from './drain-result.js';
import { useDrainTargets } from './drain-targets.js';
import { Action, address, Failure, Form, mayEverywhere, Scope, ServiceLink, Table } from './parts.js';
import { namespace } from './route.js';
import { userName } from './stored-text.js';
import { Success } from './success.js';
import { clock, count, number, t } from './text.js';

const kinds = { ip: t('Host (IP address)'), zone: t('Zone'), app: t('Application') };
const losses = { LOSS_ALL: t('no healthy instance left'), LOSS_MORE_THAN_HALF: t('loses more than half of its healthy instances') };

/** A host with a port has a selector of its own. IPv6 needs brackets for it. */
const selectorOf = (by, value) => ({ [by === 'ip' && /^(\[.+\]|[^:]+):\d+$/.test(value) ? 'address' : by]: value });

const within = (selector, scope) => (scope ? { scoped: { ...selector, scope } } : selector);

export function Effect({ effect }) {
  const rows = (effect.services ?? []).map((each) => ({ ...each, key: JSON.stringify(each.service) }));
  const note = (row) => [
    row.problem ?? (row.behind && t('Not complete yet. Subscribers without the new list: {0}.', row.behind)),
    losses[row.loss],
    !row.healthyBefore && !row.healthyAfter && t('has no healthy instance, so consumers may be calling unhealthy ones as a last resort'),
    row.emptiedClusters && t('no healthy instance left in cluster {0}', row.emptiedClusters.join(', ')),
    row.unhealthyListed && t('protection threshold reached: consumers get {0} unhealthy', row.unhealthyListed),
    row.fallsBackTo && t('consumers get the instances of {0}', row.fallsBackTo),
    row.inheritedBy && t('inherited by {0}', row.inheritedBy.join(', ')),
    row.ignoringEmptyList && t('may ignore the empty list and keep calling: {0}', row.ignoringEmptyList.join(', ')),
  ].filter(Boolean).join('; ');
  const callers = (row) => [...(row.callers ?? []), row.polled && t('(and clients that poll)'), row.callersProblem && t('(there may be others)')];
  return html`<${Table} caption=${t('Effect')} rows=${rows} truncated=${effect.total > rows.length} empty="" columns=${[
    [t('Service'), (row) => html`<${ServiceLink} service=${row.service} />`],
    [t('Namespace'), (row) => row.service.namespace],
    [t('Group'), (row) => row.service.group],
    [t('Instances'), (row) => count(row.instances), 'number'],
    [t('Healthy'), (row) => count(row.healthyBefore), 'number'],
    [t('Healthy afterwards'), (row) => count(row.healthyAfter), 'number'],
    [t('Affected consumers'), (row) => callers(row).filter(Boolean).join(', ')],
    [t('Problem'), (row) => note(row) && html`<span class="bad">${note(row)}</span>`],
  ]} />${effect.total > rows.length && html`<p class="soft">${t('and {0} more', count(effect.total - rows.length))}</p>`}
  ${effect.similar?.map((name) => html`<p class="bad">${t('{0} is not selected. Its name differs only in case or spaces.', JSON.stringify(name))}</p>`)}
  ${effect.stillInTraffic?.map((rest) => html`<p class="bad">${trafficWarning(rest)}</p>`)}
  ${lostWarning(effect) && html`<p class="bad">${lostWarning(effect)}</p>`}
  ${effect.migrating && html`<p class="bad">${t('A migration is running. Before you stop an instance, make sure that it is disabled in the source too.')}</p>`}`;
}

/** Drains unless the effect is worse than the confirmed one; then it returns null. */
async function drainAsConfirmed(request, effect) {
  const services = effect.services?.map((each) => ({ ...each, callers: undefined, callersProblem: undefined }));
  try {
    return await call('Drains/Drain', { ...request, callerAwaitsPolls: true, confirmed: { instances: effect.instances, services } });
  } catch (error) {
    if (error.code === 'aborted') return null;
    throw error;
  }
}

/** The table behind the question has all of them. */
const MAX_NAMED = 10;

const namesOf = (effects) => effects.slice(0, MAX_NAMED).map(({ service }) => `${service.name} (${service.namespace}/${service.group})`).join(', ')
  + (effects.length > MAX_NAMED ? ` ${t('and {0} more', count(effects.length - MAX_NAMED))}` : '');

/** The effect of a drain, and the button that starts exactly this drain. */
function Preview({ request, name, effect: first, onDrained }) {
  const [{ effect, result, progress }, setState] = useState({ effect: first });
  const { data: later } = useCall('Drains/Rehearse', result?.complete ? { selector: request.selector } : null, 'tick', lookUp);
  // A dry run follows the registry. A question keeps the effect that it has named.
  const { data: current } = useCall('Drains/Rehearse', result ? null : { selector: request.selector }, 'tick', lookUp);
  useEffect(() => setState((last) => (current && !last.result ? { effect: current } : last)), [current]);
  const isBack = later && later.instances !== later.alreadyDrained;
  const services = effect.services ?? [];
  const emptied = services.filter((each) => each.loss === 'LOSS_ALL');
  const harmed = services.filter((each) => each.needsForce && each.loss !== 'LOSS_ALL');
  const warnings = [
    emptied.length && t('No healthy instance will be left in: {0}', namesOf(emptied)),
    harmed.length && t('Some consumers of these services will get unhealthy instances or none: {0}', namesOf(harmed)),
  ].filter(Boolean);
  const question = html`<strong>${name}</strong><br />${t('Instances to drain: {0}. Affected services: {1}.', count(effect.instances), count(effect.total))}
    ${request.hold && html`<br />${t('Hold: keep the drain until you end it, also for instances that register later')}`}
    ${warnings.map((warning) => html`<br /><span class="bad">${warning}</span>`)}`;
  const drain = async () => {
    const drained = await drainAsConfirmed({ ...request, force: warnings.length > 0 }, effect);
    if (!drained) {
      setState({ effect: await call('Drains/Rehearse', { selector: request.selector }) });
      throw new Error(t('Not applied: the effect has changed. Check it and confirm again.'));
    }
    setState({ effect, result: drained });
    onDrained();
    const wait = pollingWait(drained, request.selector);
    if (wait) await finish(drained, wait);
  };
  const finish = async (drained, wait) => {
    const confirmed = { ...drained, services: drained.services.map((each) => ({ ...each, problem: undefined })) };
    try {
      await awaitPolls(wait, (text) => setState({ effect, result: confirmed, progress: text }));
      setState({ effect, result: { ...confirmed, complete: true } });
    } catch (error) {
      setState({ effect, result: confirmed });
      throw error;
    }
  };
  const status = result ? t('Drained, but not all subscribers have the new list yet.') : t('This is a dry run. Nothing has changed yet.');
  return html`${!isBack && html`<${Effect} effect=${result ?? effect} />`}${result?.complete
    ? html`<${DrainResult} isBack=${isBack}>${drainedText(Boolean(result.stillInTraffic))}<//>`
    : html`<p><${Action} main run=${drain} question=${!result && question}>${result ? t('Wait again') : t('Drain')}<//>
      ${' '}<span role="status">${progress ?? status}</span></p>`}`;
}

/** A drain is always rehearsed first. */
function Rehearsal({ undrains, onDrained }) {
  const [shown, setShown] = useState(null);
  const [kind, setKind] = useState('ip');
  const [typed, setTyped] = useState(null);
  const suggestions = useDrainTargets(kind, typed);
  const edits = useRef(0);
  // The button must never drain something other than what the form shows.
  const forget = () => {
    edits.current++;
    setShown(null);
  };
  useEffect(forget, [undrains]);
  const rehearse = async ({ by, value, group, reason, hold }) => {
    forget();
    const before = edits.current;
    const scope = (namespace() || group.trim()) && { namespace: namespace() || '*', group: group.trim() };
    const selector = within(selectorOf(by, value.trim()), scope);
    const effect = await call('Drains/Rehearse', { selector });
    const request = { selector, hold: Boolean(hold) || undefined, reason: reason.trim() || undefined };
    const name = [t('{0}: {1}', kinds[by], value.trim()), group.trim() && t('{0}: {1}', t('Group'), group.trim())].filter(Boolean).join(', ');
    if (edits.current === before) setShown({ request, name, effect });
  };
  return html`<section class="card spaced"><h2>${t('Drain a host, zone or application')}</h2>
    <div onInput=${forget}><${Form} submit=${rehearse} button=${t('Dry run')}>
      <label>${t('Drain by')}<select name="by" onChange=${({ target }) => setKind(target.value)}>${Object.entries(kinds).map(([by, name]) => html`<option value=${by}>${name}</option>`)}</select></label>
      <label>${kinds[kind]}<input name="value" maxlength="128" required list="drain-targets" autocomplete="off"
        data-fields="ip address zone app" placeholder=${kind === 'ip' ? t('IP or IP:port') : ''}
        onFocus=${({ target }) => setTyped(target.value)} onInput=${({ target }) => setTyped(target.value)} /></label>
      <datalist id="drain-targets">${suggestions.map((each) => html`<option key=${each} value=${each} />`)}</datalist>
      <label>${t('Group')}<input name="group" placeholder=${t('all')} /></label>
      <label>${t('Reason')}<input name="reason" maxlength="256" /></label>
      <label class="inline"><input name="hold" type="checkbox" defaultChecked /> ${t('Hold: keep the drain until you end it, also for instances that register later')}</label>
    <//></div>
    ${shown && html`<${Preview} ...${shown} onDrained=${onDrained} />`}
  </section>`;
}

function Deregistrations() {
  const { data } = useCall('Operator/GetServer', { allServers: true }, 'tick');
  return data && html`<section class="card"><div class="head"><h2>${t('Deregistrations')}</h2><${Scope} namespace=${null} /></div><${Failure} error=${incomplete(data)} />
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
  return (parts.length === 1 ? parts : [{ instances, scope }, ...parts]).map((part) => {
    const name = part.scope?.group ? `${value} (${part.scope.namespace}/${part.scope.group})` : value;
    return { ...part, by, value, name, details, selector: within(kind, part.scope), key: `${by} ${name}` };
  });
}

/** Whether a held drain reaches beyond the selected namespace, in which its instances are counted. */
const isWider = (row) => namespace() !== '' && (row.scope?.namespace ?? '*') === '*';

const WiderDrain = () => (mayEverywhere('operate')
  ? html`<a href="#/deployments">${t('Show in all namespaces')}</a>`
  : html`<span class="soft">${t('Only an operator of all namespaces can end it.')}</span>`);

export function Deployments() {
  const { data, error, reload } = useCall('Drains/ListDrains', { scope: { namespace: namespace() || '*' } }, 'tick');
  const [ended, setEnded] = useState(null);
  const [undrains, setUndrains] = useState(0);
  const rows = [...(data?.drains ?? []), ...(data?.singleDrains ?? [])].flatMap(rowsOf);
  const undrain = ({ selector, name, key }) => async () => {
    setEnded(null);
    const { services = [] } = await call('Drains/Undrain', { selector });
    setUndrains((before) => before + 1);
    setEnded({ name, key, remaining: services.filter((each) => each.problem) });
    reload();
  };
  const onDrained = () => {
    setEnded(null);
    reload();
  };
  return html`<div class="head"><h1>${t('Drains')}</h1><${Scope} namespace=${namespace()} /></div>
    <${Rehearsal} undrains=${undrains} onDrained=${onDrained} />
    <section class="card"><h2>${t('Active drains')}</h2><${Failure} error=${error} />
      ${ended && !rows.some((row) => row.key === ended.key) && html`<${Success}>${t('The drain of {0} has ended.', ended.name)}<//>
        ${ended.remaining.map((each) => html`<p class="warn"><${ServiceLink} service=${each.service} />: ${each.problem}</p>`)}`}
      ${data && html`<${Table} caption=${t('Active drains')} rows=${rows} empty=${t('None.')} columns=${[
        [t('Kind'), (row) => ({ ...kinds, address: t('Address') })[row.by] ?? t('Instance')],
        [t('Name'), (row) => row.value],
        [t('Namespace'), (row) => (row.scope?.namespace ?? '*').replace('*', t('all'))],
        [t('Group'), (row) => row.scope?.group ?? t('all')],
        [t('Instances'), (row) => (isWider(row) ? t('{0} in {1}', count(row.instances), namespace()) : count(row.instances)), 'number'],
        [t('Ends'), (row) => (row.details.hold ? t('when you undrain it') : t('when its instances are gone'))],
        [t('Author'), (row) => userName(row.details.author)],
        [t('Time'), (row) => row.details.sinceMs && clock(row.details.sinceMs), '', (row) => number(row.details.sinceMs)],
        [t('Reason'), (row) => row.details.reason],
        ['', (row) => isWider(row) ? html`<${WiderDrain} />` : html`<${Action} label=${t('Undrain {0}', row.name)} run=${undrain(row)} namespace=${row.scope?.namespace ?? ''}
          question=${t('Consumers get these instances again.')}>${t('Undrain')}<//>`, 'actions'],
      ]} />`}</section>
    ${mayEverywhere('operate') && html`<${Deregistrations} />`}`;
}
