// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The frame of the console: login, navigation and the page that the address names.
import { html, render, useEffect, useState } from './preact.js';
import { forgetCalls, listen, logIn, logOut, onEvent, session, stopListening } from './api.js';
import { CredentialWarnings, showWarnings } from './credential-warnings.js';
import { access, Action, Badge, Commands, Failure, Form, may, mayEverywhere, Progress } from './parts.js';
import { Freshness } from './freshness.js';
import { NamespaceSelector } from './namespace-selector.js';
import { QuickFind } from './quick-find.js';
import { href, namespace, parameters, segments } from './route.js';
import { language, languages, setLanguage, t } from './text.js';
import { continueSignOn, SignOn } from './sign-on.js';
import { Overview } from './overview.js';
import { Services } from './services.js';
import { Service } from './service.js';
import { Client, Clients } from './clients.js';
import { Config, keepDraftsOf } from './config.js';
import { Configs } from './configs.js';
import { Cluster, HeldRemovals, Settings } from './server.js';
import { Namespaces } from './namespaces.js';
import { Access } from './access.js';
import { Audit } from './audit.js';
import { Move } from './move.js';
import { Deployments } from './deployments.js';
import { Diagnosis } from './diagnosis.js';
import { GraphPage } from './graph.js';
import { Help } from './help.js';

const dark = matchMedia('(prefers-color-scheme: dark)');
const themeNow = () => localStorage.getItem('theme') ?? (dark.matches ? 'dark' : 'light');
document.documentElement.dataset.theme = themeNow();

const isOperator = () => mayEverywhere('operate');
const operatesNamespace = () => may('operate', { namespace: namespace(), name: '' });

/** The menu. A page is its path, title and component, and who sees it if not everyone does. */
const sections = [
  [t('Overview'), [['', t('Overview'), Overview]]],
  [t('Services'), [
    ['services', t('List'), Services],
    ['graph', t('Dependencies'), GraphPage],
    ['clients', t('Clients'), Clients, isOperator],
    ['diagnosis', t('Diagnosis'), Diagnosis, isOperator],
  ]],
  [t('Configurations'), [['configs', t('Configurations'), Configs]]],
  [t('Traffic'), [
    ['deployments', t('Drains'), Deployments, operatesNamespace],
    ['held', t('Suspended evictions'), HeldRemovals, isOperator],
  ]],
  [t('Cluster'), [
    ['cluster', t('Members'), Cluster, isOperator],
    ['namespaces', t('Namespaces'), Namespaces, isOperator],
    ['settings', t('Settings'), Settings, isOperator],
    ['move', t('Migration'), Move, isOperator],
  ]],
  [t('Access'), [
    ['access', t('Users'), Access],
    ['audit', t('Audit'), Audit, isOperator],
  ]],
];

/** The pages about one thing, and their lists. */
const details = new Map([
  ['service', [Service, 'services']],
  ['client', [Client, 'clients']],
  ['config', [Config, 'configs']],
]);

/** The user's menu, and what a path opens in it. Other paths open the overview. */
function locate(name) {
  const menu = sections
    .map(([title, pages]) => ({ title, pages: pages.filter(([, , , isVisible]) => isVisible?.() ?? true) }))
    .filter(({ pages }) => pages.length);
  if (name === 'help') return { menu, current: name, title: t('Help'), Page: Help };
  const [Detail, list = name] = details.get(name) ?? [];
  const page = menu.flatMap(({ pages }) => pages).find(([path]) => path === list) ?? menu[0].pages[0];
  const section = menu.find(({ pages }) => pages.includes(page));
  return { menu, section, current: page[0], title: page === section.pages[0] ? section.title : page[1], Page: Detail ?? page[2] };
}

function useRoute() {
  const [route, setRoute] = useState(segments);
  useEffect(() => {
    const onChange = () => {
      forgetCalls();
      setRoute(segments());
      // Arrow keys go through the namespaces one by one, so the selector keeps the focus.
      if (!document.activeElement?.matches('.namespace, .tools :not(a)')) document.querySelector('main')?.focus({ preventScroll: true });
    };
    addEventListener('hashchange', onChange);
    return () => removeEventListener('hashchange', onChange);
  }, []);
  return route;
}

function Login({ onLogin }) {
  const submit = async ({ user, password }) => {
    await logIn(user, password);
    await onLogin().catch((error) => Promise.reject(error.code === '403'
      ? new Error(t('The password is right, but this account has no permission. Ask an operator for one.'))
      : error));
  };
  return html`<main class="login" tabindex="-1"><section class="card"><h1><img src="icon.svg" alt="" />Roster</h1>
    <${SignOn} />
    <${Form} submit=${submit} button=${t('Log in')}>
      <label>${t('User')}<input name="user" autocomplete="username" required autofocus /></label>
      <label>${t('Password')}<input name="password" type="password" autocomplete="current-password" required /></label>
    <//></section><${Tools} /></main>`;
}

function Tools({ onLogout }) {
  const [, show] = useState(0);
  const toggle = () => {
    const next = themeNow() === 'dark' ? 'light' : 'dark';
    localStorage.setItem('theme', next);
    document.documentElement.dataset.theme = next;
    show((before) => before + 1);
    dispatchEvent(new Event('hashchange'));
  };
  return html`<div class="tools">
    ${onLogout && html`<a href=${href('help')}>${t('Help')}</a>`}
    <select aria-label=${t('Language')} value=${language} onChange=${(event) => setLanguage(event.target.value)}>
      ${Object.entries(languages).map(([code, name]) => html`<option value=${code}>${name}</option>`)}
    </select>
    <button type="button" onClick=${toggle}>${themeNow() === 'dark' ? t('Light') : t('Dark')}</button>
    ${onLogout && access.user && html`<span class="soft">${access.user}</span><${Action} run=${onLogout}>${t('Log out')}<//>`}
  </div>`;
}

const SectionPages = ({ pages, current }) => html`<nav class="pages" aria-label=${t('Pages of this section')}>
  ${pages.map(([path, text]) => html`<a href=${href(path)} aria-current=${path === current ? 'page' : null}>${text}</a>`)}</nav>`;

/** On a page about one thing, the pages of the section would look like its tabs. */
const Breadcrumb = ({ list, title, name }) => html`<nav class="breadcrumb" aria-label=${t('Breadcrumb')}>
  <a href=${href(list)}>${title}</a><span aria-current="page">${name}</span></nav>`;

function App() {
  const route = useRoute();
  const [state, setState] = useState('starting');
  const [error, setError] = useState(null);
  const start = async () => {
    Object.assign(access, { namespaces: [], configGrants: undefined }, await session());
    keepDraftsOf(access.user);
    setState('ready');
    setError(null);
  };
  useEffect(() => {
    start().catch(setError);
    return onEvent((event) => event === 'unauthenticated' && setState('login'));
  }, []);
  const [name, ...rest] = route;
  const service = name === 'service' ? { namespace: rest[0], group: rest[1], name: rest[2] } : null;
  useEffect(() => {
    if (state === 'ready') listen(service && may('read', { ...service, name: service.name ?? '' }) ? service : null);
    else stopListening();
  }, [state, JSON.stringify(service)]);

  if (state === 'login') return html`<${Login} onLogin=${start} />`;
  if (state === 'starting') return html`<main><${Failure} error=${error} /></main>`;
  const { menu, section, current, title, Page } = locate(name);
  // Filters stay. A position in a list and the graph's service belong to the old namespace.
  const selectNamespace = (id) => {
    const filters = rest.length || name === 'graph' ? {} : Object.fromEntries(parameters());
    location.hash = href(current, { ...filters, after: '', namespace: id });
  };
  document.title = `${rest.length ? rest[rest.length - 1] : title} - Roster`;
  const leave = async () => {
    showWarnings({ warnings: await logOut() });
    keepDraftsOf('');
    forgetCalls();
    setState('login');
  };
  const skip = (event) => {
    event.preventDefault();
    document.getElementById('content').focus();
  };
  return html`<header class="top">
      <a class="skip" href="#content" onClick=${skip}>${t('Skip to the content')}</a>
      <a class="name" href=${href('')}><img src="icon.svg" alt="" />Roster</a>
      <${NamespaceSelector} onSelect=${selectNamespace} />
      <nav aria-label=${t('Pages')}>${menu.map((each) => html`<a href=${href(each.pages[0][0])} aria-current=${each === section ? 'true' : null}>${each.title}</a>`)}</nav>
      <${QuickFind} />
      ${access.demo && html`<${Badge} kind="warn">${t('Demo: sample data')}<//>`}
      <${Tools} onLogout=${leave} />
    </header>
    ${section?.pages.length > 1 && (details.has(name)
      ? html`<${Breadcrumb} list=${current} title=${title} name=${rest.at(-1)} />`
      : html`<${SectionPages} pages=${section.pages} current=${current} />`)}
    <main id="content" tabindex="-1">
      <${Freshness} />
      <${Page} key=${[namespace(), ...route].join('/')} path=${rest} service=${service} />
      <${Commands} />
      <${Progress} />
    </main>`;
}

continueSignOn().then(() => render(html`<${App} /><${CredentialWarnings} />`, document.getElementById('app')));
