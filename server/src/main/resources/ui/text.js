// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Texts in the language of the user, and numbers and times for people.

export const languages = { en: 'English', zh: '中文' };

const preferred = navigator.language.startsWith('zh') ? 'zh' : 'en';
/** @type {string} */
export const language = localStorage.getItem('language') in languages ? localStorage.getItem('language') : preferred;
document.documentElement.lang = language;

// A translation is downloaded only by its users. If that fails, the console works in English.
const [{ chinese = {} } = {}, { codes = {}, auditNames = {} } = {}] = language === 'zh'
  ? await Promise.all([import('./chinese.js'), import('./chinese-codes.js')]).catch(() => [])
  : [];

export function setLanguage(next) {
  localStorage.setItem('language', next);
  location.reload();
}

const fill = (template, values) => template.replace(/\{(\d)(?:\|([^|}]*)\|([^}]*))?\}/g, (whole, index, one, other) => {
  if (one === undefined) return values[index] ?? whole;
  return String(values[index]) === '1' ? one : other;
});

/** The text in the user's language; {0}, {1} ... are replaced by the values, and {0|service|services} by the form for that number. */
export const t = (text, ...values) => fill(chinese[text] ?? text, values);

/** The translation of a CodedText, or null if one of its codes is unknown. */
function translate({ code, arguments: parts = [], text = '' }) {
  if (!code) return text;
  const values = parts.map(translate);
  if (values.includes(null)) return null;
  if (code === 'JOIN') return values.slice(1).join(values[0]);
  return Object.hasOwn(codes, code) ? fill(codes[code], values) : null;
}

/**
 * A sentence of the server in the user's language, or else in English.
 * @param {string} [text] the English text
 * @param {any} [coded] the CodedText beside it
 * @returns {string}
 */
export const fromServer = (text = '', coded = undefined) => (coded?.code && translate(coded)) || text;

/** A fixed name of the audit log, such as an action, in the user's language. */
export const auditName = (name = '', english = name) => (Object.hasOwn(auditNames, name) ? auditNames[name] : english);

/** A number that the server sends as text or leaves out if it is 0. */
export const number = (value) => Number(value ?? 0);

export const count = (value) => number(value).toLocaleString(language);

/** Without separators, as in the server's messages and in commands. */
export const revisionText = (value) => String(value ?? 0);

export const clock = (ms) => new Date(number(ms)).toLocaleString(language, { hour12: false });

export function duration(value) {
  const ms = number(value);
  if (ms < 1000) return t('{0} ms', ms);
  if (ms < 120000) return t('{0} s', Math.round(ms / 1000));
  if (ms < 7200000) return t('{0} min', Math.round(ms / 60000));
  return ms < 172800000 ? t('{0} h', Math.round(ms / 3600000)) : t('{0} days', Math.round(ms / 86400000));
}

export function bytes(value) {
  const size = number(value);
  if (size < 1024) return `${size} B`;
  return size < 1 << 20 ? `${Math.round(size / 1024)} KB` : `${Math.round(size / (1 << 20))} MB`;
}
