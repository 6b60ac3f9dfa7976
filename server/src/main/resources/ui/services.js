// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import { html } from './preact.js';
import { useCall } from './api.js';
import { FirstService } from './first-steps.js';
import { disabledBadge, healthBadge, healthBar, healthyShare, useDisabled } from './health.js';
import { address, Badge, Failure, ServiceLink, Table, useFilter } from './parts.js';
import { namespace, serviceHref } from './route.js';
import { count, number, t } from './text.js';

const PAGE = 100;

/** @type {Record<string, string>} */
export const instanceProblems = { unhealthy: t('unhealthy'), disabled: t('drained or disabled'), lost: t('lost') };

/** The page of a service with the row of one instance. */
export const instanceHref = (service, key) => serviceHref(service, { filter: address(key) });

const Found = ({ summary, instances = [], matching }) => html`${instances.map((each) => html`<div><a class="mono" href=${instanceHref(summary.service, each.key)}>${address(each.key)}</a> ${each.app} <span class="bad">${instanceProblems[each.problem]}</span></div>`)}
  ${number(matching) > instances.length && html`<span class="soft">${t('and {0} more', count(matching - instances.length))}</span>`}`;

const notes = (summary) => [summary.selfPreservation && t('self-preservation'), summary.protected && t('protection threshold reached')]
  .filter(Boolean).map((note) => html` <${Badge} kind="warn">${note}<//>`);

/** A service as one text, and back. */
const textOf = ({ namespace, group, name }) => [namespace, group, name].map(encodeURIComponent).join('/');
const serviceOf = (text) => {
  const [namespace, group, name] = text.split('/').map(decodeURIComponent);
  return { namespace, group, name };
};

export function Services() {
  const filter = useFilter(PAGE);
  const search = {
    text: filter.get('search'),
    problems: filter.get('problems') !== '',
    namespace: namespace(),
    group: filter.get('group'),
    pageSize: filter.pageSize,
    after: filter.after ? serviceOf(filter.after) : undefined,
  };
  const { data, error, request } = useCall('Registry/Search', search);
  const disabledIn = useDisabled(search);
  // A search for instances finds only some of a service, so their count would be too low.
  const disabled = (row) => (search.text && row.found.matching ? undefined : disabledIn(row.service));
  const rows = (data?.services ?? []).map((found) => ({ ...found.summary, found, key: textOf(found.summary.service) }));
  const isEmpty = data && !data.total && !request.text && !request.problems && !request.group;
  return html`<div class="head"><h1>${t('Services')}</h1>${data && html`<span class="soft" role="status">${t('Found: {0}', count(data.total))}</span>`}</div>
    <section class="card">
      <div class="row">
        <label class="wide">${t('Search')}<input type="search" value=${filter.get('search')} maxlength="256" placeholder=${t('name, IP, port, application or key=value')} onInput=${filter.set('search')} /></label>
        <label>${t('Group')}<input value=${filter.get('group')} placeholder=${t('all')} onInput=${filter.set('group')} /></label>
        <label class="inline"><input type="checkbox" checked=${filter.get('problems') !== ''} onChange=${filter.set('problems')} />${t('Only with problems')}</label>
      </div>
      <${Failure} error=${error} />
      ${isEmpty && html`<${FirstService} />`}
      ${data && !isEmpty && html`<${Table} caption=${t('Services')} rows=${rows} filter=${false} ...${filter.paging(data.more && rows.at(-1).key, request)}
        empty=${filter.get('problems') ? t('No matching service has a problem.') : t('There is no such service.')} columns=${[
        [t('Service'), (row) => html`<${ServiceLink} service=${row.service} /><${Found} ...${row.found} />`, 'name'],
        [t('Health'), (row) => [healthBadge(row), disabledBadge(disabled(row)), notes(row)], '', healthyShare],
        [t('Healthy instances'), (row) => [`${count(row.healthyInstances)} / ${count(row.instances)}`, healthBar(row, disabled(row))], 'number healthy', (row) => number(row.healthyInstances)],
        [t('Group'), (row) => row.service.group],
        ...namespace() ? [] : [[t('Namespace'), (row) => row.service.namespace]],
      ]} />`}
    </section>`;
}
