// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Turns responses into the groups of the overview's list of problems.
import { nameText } from './listener-name.js';
import { causeOf } from './outdated-clients.js';
import { address, mayEverywhere } from './parts.js';
import { configHref, href, namespace, serviceHref } from './route.js';
import { userName } from './stored-text.js';
import { count, fromServer, number, t } from './text.js';

/**
 * @typedef {{namespace: string, group: string}} Place
 * @typedef {Place & {name: string}} Service
 * @typedef {Place & {dataId: string}} ConfigKey
 * @typedef {{name: string, link: string, place?: string, detail: string}} Row
 * @typedef {{title: string, kind: string, rows: Row[], total?: number, isCut?: boolean}} Group
 * @typedef {{service: Service, config: ConfigKey, failing?: number, instances?: number}} Entry
 * @typedef {{host: string, user?: string, service?: Service, reason: string}} RejectedClient
 * @typedef {{config: ConfigKey, message: string, codedMessage?: Parameters<typeof fromServer>[1]}} Rollback
 * @typedef {{groups?: {kind: string, entries: Entry[], total: number}[], truncated?: boolean,
 *   outdatedClients?: import('./outdated-clients.js').ClientList, rollbacks?: {rollbacks: Rollback[], total: number},
 *   rejectedClients?: {clients: RejectedClient[], total: number}}} Found
 * @typedef {{problems?: {member?: string, kind: string, reason: string, remedy?: string}[]}} Report
 * @typedef {{rollouts?: {key: ConfigKey, percent?: number, reached?: number, programs?: number, paused?: boolean}[],
 *   more?: boolean}} Rollouts
 * @typedef {{ip?: string, address?: string, zone?: string, app?: string, scope?: Place}} Selector
 * @typedef {{selector: Selector & {scoped?: Selector, instance?: {service: Service, key: {ip: string, port: number}}},
 *   instances?: number, parts?: {scope: Place}[], details?: {author?: string, reason?: string}}} Drain
 */

/** @param {unknown[]} parts */
export const joined = (...parts) => parts.filter(Boolean).join(' · ');

/** @param {string} [author] */
export const by = (author) => author && t('by {0}', userName(author));

/**
 * The namespace and the group, unless they go without saying.
 * @param {Place} place
 */
export const placeOf = (place) =>
  [!namespace() && place.namespace, place.group !== 'DEFAULT_GROUP' && place.group].filter(Boolean).join(' / ');

/** @type {(service: Service, detail: string, link?: string) => Row} */
export const serviceRow = (service, detail, link = serviceHref(service)) =>
  ({ name: service.name, link, place: placeOf(service), detail });

/** @type {(key: ConfigKey, detail: string, tab?: string) => Row} */
export const configRow = (key, detail, tab) =>
  ({ name: key.dataId, link: configHref(key, { tab }), place: placeOf(key), detail });

/** @type {(entry: Entry) => Row} */
const unhealthy = ({ service, failing, instances }) => serviceRow(service, instances
  ? t('{0} of {1} unhealthy', count(failing), count(instances))
  : t('all instances are drained or disabled'));

/** @type {(entry: Entry) => Row} */
const unavailable = ({ service, instances }) => serviceRow(service, instances
  ? t('no healthy instance with a weight in the subscribed clusters')
  : t('has subscribers, but no instance'));

/** @type {(entry: Entry) => Row} */
const suspended = ({ service }) => serviceRow(service, t('instances of lost clients are still listed'),
  mayEverywhere('operate') ? href('held') : undefined);

/** @type {(entry: Entry) => Row} */
const rejected = ({ config, failing }) =>
  configRow(config, t('listeners that rejected it: {0}', count(failing)), 'listeners');

/** @type {(client: RejectedClient) => Row} */
const clientRow = ({ host, user, service, reason }) => ({
  name: joined(host, user, service?.name),
  link: service ? serviceHref(service) : href('audit'),
  place: service && placeOf(service),
  detail: reason,
});

/** @type {(list?: Found['outdatedClients']) => Group} */
const outdatedGroup = ({ clients = [], total, truncated } = {}) => ({
  title: t('Clients that may be outdated'),
  kind: 'warn',
  rows: clients.map((each) => ({ ...configRow(each.config, causeOf(each), 'listeners'), name: nameText(each) })),
  total,
  isCut: truncated,
});

/** @type {(list?: Found['rollbacks']) => Group} */
const rollbackGroup = (list) => ({
  title: t('Automatic rollbacks'),
  kind: 'warn',
  rows: list?.rollbacks.map((each) => configRow(each.config, fromServer(each.message, each.codedMessage))) ?? [],
  total: list?.total,
});

/** @type {Record<string, string>} */
export const memberProblems = {
  KIND_RAFT_SNAPSHOT: t('Raft snapshots are failing'),
  KIND_REGISTRY_SNAPSHOT: t('Registry snapshots are failing'),
  KIND_LOG_NOT_APPLIED: t('The Raft log is not applied'),
  KIND_AUDIT_LOG: t('The audit log is failing'),
  KIND_SECRETS: t('A secret cannot be decrypted'),
  KIND_FILE_RELOAD: t('A changed file was rejected'),
  KIND_IDENTITY_PROVIDER: t('An identity provider is failing'),
  KIND_CLOCK: t('The clock is wrong'),
  KIND_MEMBER_LIST: t('The member list differs'),
  KIND_DISK: t('The disk takes no writes'),
  KIND_STALE: t('The data may be stale'),
  KIND_REPLICA: t('No usable copy of the Raft log'),
  KIND_QUORUM_LOST: t('The quorum is lost'),
  KIND_VOTERS: t('Voters are missing'),
  KIND_MEMBER_UNREACHABLE: t('A member is unreachable'),
  KIND_DATA_LOST: t('Durable data was lost'),
  KIND_CONFIG_HISTORY: t('Old versions are dropped early'),
  KIND_DISK_SPACE: t('The disk is nearly full'),
  KIND_CERTIFICATE: t('A certificate is expiring or invalid'),
  KIND_BUDGET: t('A budget is nearly used up'),
  KIND_STANDBY_SILENT: t('The other site is silent'),
  KIND_STANDBY_DIFFERS: t('The other site differs'),
};

/** @type {(report?: Report) => Row[]} */
const memberRows = ({ problems = [] } = {}) => problems.map((each) => ({
  name: each.member ?? t('this server'),
  detail: joined(memberProblems[each.kind], each.reason),
  link: href('cluster'),
}));

/** @type {(drain: Drain) => Row} */
function drainRow({ selector, instances, parts = [], details }) {
  const why = joined(by(details?.author), details?.reason);
  if (selector.instance) return serviceRow(selector.instance.service, joined(address(selector.instance.key), why));
  const { ip, address: withPort, zone, app, scope } = selector.scoped ?? selector;
  const within = scope?.namespace === '*' ? undefined : scope;
  return {
    name: (zone && t('Zone {0}', zone)) || (app && t('Application {0}', app)) || t('Host {0}', withPort ?? ip),
    link: href('deployments', within && { namespace: within.namespace }),
    place: within ? placeOf(within) : [...new Set(parts.map((part) => part.scope.namespace))].join(', '),
    detail: joined(t('drained instances: {0}', count(instances)), why),
  };
}

/** @type {(list?: Rollouts) => Row[]} */
const rolloutRows = ({ rollouts = [] } = {}) => rollouts
  .filter(({ key }) => !namespace() || key.namespace === namespace())
  .map(({ key, percent, reached, programs, paused }) => configRow(key, joined(paused && t('paused'),
    t('step {0} %, {1} of {2} {2|listener|listeners}', number(percent), count(reached), count(programs)))));

/**
 * The groups that have rows, the worst first. Those without a kind are no problems.
 * @param {{found?: Found, report?: Report, rollouts?: Rollouts, drains?: Drain[]}} responses
 * @returns {Group[]}
 */
export function problemGroups({ found, report, rollouts, drains = [] }) {
  /** @type {(name: string, title: string, kind: string, row: (entry: Entry) => Row) => Group} */
  const group = (name, title, kind, row) => {
    const sent = found?.groups?.find((each) => each.kind === name);
    return { title, kind, rows: sent?.entries.map(row) ?? [], total: sent?.total, isCut: found?.truncated };
  };
  const { clients = [], total } = found?.rejectedClients ?? {};
  return [
    group('KIND_NO_HEALTHY_INSTANCE', t('No healthy instance'), 'bad', unhealthy),
    group('KIND_NO_INSTANCE_FOR_SUBSCRIBER', t('No instance to call'), 'bad', unavailable),
    { title: t('Server problems'), kind: 'bad', rows: memberRows(report) },
    { title: t('Rejected clients'), kind: 'warn', rows: clients.map(clientRow), total },
    group('KIND_SUSPENDED_EVICTIONS', t('Suspended evictions'), 'warn', suspended),
    group('KIND_REJECTED_CONFIG', t('Rejected configurations'), 'warn', rejected),
    outdatedGroup(found?.outdatedClients),
    rollbackGroup(found?.rollbacks),
    group('KIND_UNHEALTHY_INSTANCES', t('Partly unhealthy'), 'warn', unhealthy),
    { title: t('Running rollouts'), kind: '', rows: rolloutRows(rollouts), isCut: rollouts?.more },
    { title: t('Active drains'), kind: '', rows: drains.map(drainRow) },
  ].filter((each) => each.rows.length);
}
