// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// What the dependency graph says about each service and consumer.
import { href } from './route.js';
import { count, t } from './text.js';

/**
 * @typedef {{namespace: string, group: string, name: string}} Service
 * @typedef {{service: Service, instances?: number, healthyInstances?: number, inheritedFrom?: string,
 *   zeroWeightInstances?: number, missing?: boolean, byAddress?: boolean}} Neighbour
 * @typedef {{namespace: string, app?: string, host?: string}} Consumer
 * @typedef {{namespace: string, apps?: string[], zones?: string[], ips?: string[]}} DrainTargets
 * @typedef {{node: Neighbour, subscribers?: Neighbour[], consumers?: Consumer[], dependencies?: Neighbour[],
 *   truncated?: boolean, ambiguous?: boolean, silentMembers?: string[], starting?: boolean, migrating?: boolean,
 *   drainTargets?: DrainTargets}} Graph
 * @typedef {{service: Service, healthyBefore?: number, healthyAfter?: number}} Loss
 */

/**
 * @typedef {object} GraphNode
 * @property {string} key
 * @property {string} name
 * @property {string} place what tells it from a node with the same name
 * @property {'good' | 'warn' | 'bad' | 'soft'} kind
 * @property {string} state
 * @property {string} [link]
 * @property {boolean} [isInferred]
 * @property {boolean} [losesInstances] in the dry run
 */

/** @param {Service} service */
export const keyOf = ({ namespace, group, name }) => JSON.stringify([namespace, group, name]);

/** @param {Service} service */
export const graphHref = ({ namespace, group, name }) => href('graph', { namespace, group, service: name });

/**
 * @param {Neighbour} neighbour
 * @returns {Pick<GraphNode, 'kind' | 'state'>}
 */
export function health({ missing, instances = 0, healthyInstances = 0, zeroWeightInstances = 0 }) {
  if (!instances) return { kind: 'bad', state: missing ? t('not registered') : t('no enabled instance') };
  const state = t('{0} of {1} healthy', count(healthyInstances), count(instances));
  if (!healthyInstances) return { kind: 'bad', state };
  if (zeroWeightInstances === healthyInstances) return { kind: 'bad', state: t('no calls: weight 0') };
  if (zeroWeightInstances) {
    const serving = healthyInstances - zeroWeightInstances;
    return { kind: 'warn', state: t('{0} of {1} get calls', count(serving), count(instances)) };
  }
  return { kind: healthyInstances < instances ? 'warn' : 'good', state };
}

/**
 * @param {Loss} loss
 * @returns {Partial<GraphNode>}
 */
const afterDrain = ({ healthyBefore = 0, healthyAfter = 0 }) => (healthyAfter < healthyBefore ? {
  kind: healthyAfter ? 'warn' : 'bad',
  state: t('dry run: {0} → {1} healthy', count(healthyBefore), count(healthyAfter)),
  losesInstances: true,
} : {});

/**
 * The nodes in the server's order, except that those with a loss come first.
 * @param {Graph} graph
 * @param {Loss[]} losses of a dry run
 */
export function nodesOf({ node, subscribers = [], consumers = [], dependencies = [] }, losses) {
  const lossOf = new Map(losses.map((each) => [keyOf(each.service), afterDrain(each)]));
  /** @type {(neighbour: Neighbour) => GraphNode} */
  const ofService = (neighbour) => {
    const { service, inheritedFrom, missing, byAddress } = neighbour;
    const place = [
      service.namespace !== node.service.namespace && service.namespace,
      service.group !== node.service.group && service.group,
      inheritedFrom && !missing && t('inherited from {0}', inheritedFrom),
    ];
    return {
      key: keyOf(service),
      name: service.name,
      place: place.filter(Boolean).join(', '),
      link: graphHref(service),
      isInferred: byAddress,
      ...health(neighbour),
      ...lossOf.get(keyOf({ ...service, namespace: inheritedFrom ?? service.namespace })),
    };
  };
  /** @type {(consumer: Consumer) => GraphNode} */
  const ofConsumer = (consumer) => ({
    key: JSON.stringify(consumer),
    name: consumer.app ?? consumer.host ?? '',
    place: consumer.namespace === node.service.namespace ? '' : consumer.namespace,
    kind: 'soft',
    state: t('consumer without a known service'),
  });
  /** @param {Neighbour[]} all */
  const side = (all) => all.map(ofService).sort((a, b) => Number(!a.losesInstances) - Number(!b.losesInstances));
  return {
    centre: ofService(node),
    subscribers: [...side(subscribers), ...consumers.map(ofConsumer)],
    dependencies: side(dependencies),
  };
}
