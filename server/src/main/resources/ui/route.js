// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The address of a page: #/PATH?QUERY. It holds the selected namespace, filters and the open tab.

/** @typedef {Record<string, string | number | undefined | null>} Query Empty values are left out. */

/** The pages whose path begins with a namespace. */
const DETAILS = ['service', 'config'];

/** @param {string} segment */
function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    // A typed address may have a percent sign that is no escape.
    return segment;
  }
}

/** The segments of the present path. */
export const segments = () => location.hash.replace(/^#\/?|\?.*/g, '').split('/').map(decode);

/** The present query. */
export const parameters = () => new URLSearchParams(location.hash.replace(/^[^?]*/, ''));

/**
 * Replaces the query without a new entry in the browser's history. The caller renders again.
 * @param {URLSearchParams} query
 */
export function replaceParameters(query) {
  history.replaceState(null, '', (location.hash.split('?')[0] || '#/') + (`${query}` ? `?${query}` : ''));
}

/** The selected namespace; empty for all. */
export function namespace() {
  const [page, first] = segments();
  return DETAILS.includes(page) ? first || 'public' : parameters().get('namespace') ?? '';
}

/** @param {{namespace?: string}} subject a service or configuration */
export const isSelected = (subject) => !namespace() || (subject.namespace || 'public') === namespace();

/**
 * A link to a page. It keeps the selected namespace, unless the query has one.
 * @param {string} path such as 'services'
 * @param {Query} query
 */
export function href(path, query = {}) {
  const entries = Object.entries({ namespace: namespace(), ...query }).map(([key, value]) => [key, `${value ?? ''}`]);
  const text = `${new URLSearchParams(entries.filter(([, value]) => value))}`;
  return `#/${path.replace(/^#?\//, '')}${text && `?${text}`}`;
}

/** @type {(page: string, scope: {namespace?: string, group?: string}, name: string, query?: Query) => string} */
const detailHref = (page, scope, name, query) => href(
  [page, scope.namespace || 'public', scope.group || 'DEFAULT_GROUP', name].map(encodeURIComponent).join('/'),
  { ...query, namespace: '' });

/** @type {(service: {namespace?: string, group?: string, name: string}, query?: Query) => string} */
export const serviceHref = (service, query) => detailHref('service', service, service.name, query);

/** @type {(key: {namespace?: string, group?: string, dataId: string}, query?: Query) => string} */
export const configHref = (key, query) => detailHref('config', key, key.dataId, query);
