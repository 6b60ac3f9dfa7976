// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The frame of the console: login, navigation and the page that the address names.
import { html, render, useEffect, useState } from './preact.js';
import { forgetCalls, listen, logIn, logOut, onEvent, session, stopListening } from './api.js';
import { access, Commands, Failure, Form, mayEverywhere, Progress } from './parts.js';
import { language, languages, setLanguage, t } from './text.js';
import { continueSignOn, SignOn } from './sign-on.js';
import { Overview } from './overview.js';
import { Services } from './services.js';
import { Service } from './service.js';
import { Client, Clients } from './clients.js';
import { Config, Configs, keepDraftsOf } from './configs.js';
import { Cluster, HeldRemovals, Namespaces, Settings } from './server.js';
import { Access } from './access.js';
import { Audit } from './audit.js';
import { Move } from './move.js';
import { Deployments } from './deployments.js';
import { Diagnosis } from './diagnosis.js';

const dark = matchMedia('(prefers-color-scheme: dark)');
const themeNow = () => localStorage.getItem('theme') ?? (dark.matches ? 'dark' : 'light');
document.documentElement.dataset.theme = themeNow();

/** Title, component, and whether only operators of the whole server may see it. */
const pages = {
  '': [t('Overview'), Overview, true],
  services: [t('Services'), Services, false],
  configs: [t('Configurations'), Configs, false],
  clients: [t('Clients'), Clients, true],
  deployments: [t('Deployments'), Deployments, true],
  diagnosis: [t('Diagnosis'), Diagnosis, true],
  held: [t('Suspended evictions'), HeldRemovals, true],
  namespaces: [t('Namespaces'), Namespaces, true],
  cluster: [t('Cluster'), Cluster, true],
  move: [t('Migration'), Move, true],
  settings: [t('Settings'), Settings, true],
  access: [t('Access'), Access, false],
  audit: [t('Audit'), Audit, true],
};

const details = {
  service: [t('Services'), Service, 'services'],
  client: [t('Clients'), Client, 'clients'],
  config: [t('Configurations'), Config, 'configs'],
};

function useRoute() {
  const read = () => location.hash.replace(/^#\/?|\?.*/g, '').split('/').map(decodeURIComponent);
  const [route, setRoute] = useState(read);
  useEffect(() => {
    const onChange = () => {
      forgetCalls();
      setRoute(read());
      document.querySelector('main')?.focus();
    };
    addEventListener('hashchange', onChange);
    return () => removeEventListener('hashchange', onChange);
  }, []);
  return route;
}

function Login({ onLogin }) {
  const submit = async ({ user, password }) => {
    await logIn(user, password);
    onLogin();
  };
  return html`<main class="login" tabindex="-1"><section class="card"><h1>Roster</h1>
    <${SignOn} />
    <${Form} submit=${submit} button=${t('Log in')}>
      <label>${t('User')}<input name="user" autocomplete="username" required autofocus /></label>
      <label>${t('Password')}<input name="password" type="password" autocomplete="current-password" required /></label>
    <//></section></main>`;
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
    <select aria-label=${t('Language')} value=${language} onChange=${(event) => setLanguage(event.target.value)}>
      ${Object.entries(languages).map(([code, name]) => html`<option value=${code}>${name}</option>`)}
    </select>
    <button type="button" onClick=${toggle}>${themeNow() === 'dark' ? t('Light') : t('Dark')}</button>
    ${access.user && html`<span class="soft">${access.user}</span><button type="button" onClick=${onLogout}>${t('Log out')}</button>`}
  </div>`;
}

function App() {
  const route = useRoute();
  const [state, setState] = useState('starting');
  const [isConnected, setConnected] = useState(true);
  const [error, setError] = useState(null);
  const start = async () => {
    try {
      Object.assign(access, await session());
      keepDraftsOf(access.user);
      setState('ready');
      setError(null);
    } catch (failure) {
      if (state === 'starting') setError(failure);
    }
  };
  useEffect(() => {
    start();
    // Also renews the login.
    const timer = setInterval(() => session().catch(() => {}), 300_000);
    const stop = onEvent((event) => {
      if (event === 'unauthenticated') setState('login');
      if (event === 'connected') setConnected(true);
      if (event === 'disconnected') setConnected(false);
    });
    return () => {
      clearInterval(timer);
      stop();
    };
  }, []);
  const [name, ...rest] = route;
  const service = name === 'service' ? { namespace: rest[0], group: rest[1], name: rest[2] } : null;
  useEffect(() => {
    if (state !== 'ready') return undefined;
    listen(service);
    return stopListening;
  }, [state, JSON.stringify(service)]);

  if (state === 'login') return html`<${Login} onLogin=${start} />`;
  if (state === 'starting') return html`<main><${Failure} error=${error} /></main>`;
  const visible = Object.entries(pages).filter(([, page]) => !page[2] || mayEverywhere('operate'));
  const detail = details[name];
  const [title, Page] = detail ?? visible.find(([path]) => path === name)?.[1] ?? visible[0][1];
  const current = detail ? detail[2] : visible.some(([path]) => path === name) ? name : visible[0][0];
  document.title = `${rest.length ? rest[rest.length - 1] : title} - Roster`;
  const leave = async () => {
    await logOut();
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
      <a class="name" href="#/"><img src="icon.svg" alt="" />Roster</a>
      <nav aria-label=${t('Pages')}>${visible.map(([path, page]) => html`<a href=${`#/${path}`} aria-current=${path === current ? 'page' : null}>${page[0]}</a>`)}</nav>
      <${Tools} onLogout=${leave} />
    </header>
    <main id="content" tabindex="-1">
      ${!isConnected && html`<div class="notice" role="status">${t('The connection to the server is broken. The page shows what it knew last and connects again by itself.')}</div>`}
      <${Page} key=${route.join('/')} path=${rest} service=${service} />
      <${Commands} />
      <${Progress} />
    </main>`;
}

continueSignOn().then(() => render(html`<${App} />`, document.getElementById('app')));
