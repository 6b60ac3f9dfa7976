// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// CodeMirror as a component.
import { html, useEffect, useLayoutEffect, useRef, useState } from './preact.js';
import { load } from './libraries.js';
import { BOM, denormalize, endingName, endingsOf, normalize } from './lines.js';
import { Failure } from './parts.js';
import { t } from './text.js';

/** @typedef {{ text: string, line: number, column: number }} Problem Its line is 0 if it has no place. */

const ADDONS = ['dialog', 'searchcursor', 'search', 'javascript', 'properties', 'toml', 'xml', 'yaml'];
const MODES = new Map(Object.entries({
  yaml: 'yaml', yml: 'yaml', json: 'application/json', properties: 'properties', toml: 'toml', xml: 'xml',
  html: 'text/html',
}));

/** A growing editor renders every line. Larger content scrolls in the editor, which renders only the visible lines. */
const MAX_GROWING_LINES = 500;
const MAX_GROWING_LENGTH = 50_000;

/** @param {HTMLElement} parent */
async function createEditor(parent) {
  await Promise.all([load('codemirror.css'), ...ADDONS.map((name) => load('codemirror.js', `codemirror-${name}.js`))]);
  const CodeMirror = Reflect.get(window, 'CodeMirror');
  // The search field keeps the focus, because a second Enter in the editor would replace the selected match.
  const { findPersistent: find, findPersistentNext: findNext, findPersistentPrev: findPrev } = CodeMirror.commands;
  Object.assign(CodeMirror.commands, { find, findNext, findPrev });
  const editor = CodeMirror(parent, {
    theme: 'roster',
    lineNumbers: true,
    lineWrapping: true,
    smartIndent: false,
    // Keeps the cursor clear of the bars at the top and the bottom of the window.
    cursorScrollMargin: 70,
    screenReaderLabel: t('Content'),
    // Tab moves the focus, so that the keyboard can leave the editor.
    extraKeys: { Tab: false, 'Shift-Tab': false },
    phrases: { 'Search:': t('Find:'), '(Use /re/ syntax for regexp search)': t('(Enter finds the next match)') },
  });
  // The text field lies outside the scrolling area, which therefore needs its own tab stop.
  Object.assign(editor.getScrollerElement(), { tabIndex: 0, role: 'group', ariaLabel: t('Lines') });
  return editor;
}

/**
 * Edits a text and keeps its line endings.
 * @param {{ value: string, syntax: string, problem?: Problem, readOnly?: boolean,
 *   onChange: (value: string) => void, controls?: { insert?: (text: string) => void, hasCursor?: () => boolean } }} props
 *   `controls` receives a function that replaces the selection, and one that says whether the user has chosen it.
 */
export function CodeEditor({ value, syntax, problem, readOnly, onChange, controls = {} }) {
  const element = useRef();
  const [editor, setEditor] = useState(null);
  const [error, setError] = useState(null);
  const latest = useRef({}).current;
  latest.onChange = onChange;
  controls.insert = (text) => editor?.replaceSelection(text);
  controls.hasCursor = () => Boolean(editor) && (latest.wasFocused || !value);
  useEffect(() => {
    createEditor(element.current).then((created) => {
      created.on('focus', () => Object.assign(latest, { wasFocused: true }));
      created.on('changes', (/** @type {unknown} */ source, /** @type {{ origin?: string }[]} */ changes) => {
        if (changes[0].origin === 'setValue') return;
        latest.shown = denormalize(created.getValue(), latest.original);
        latest.onChange(latest.shown);
      });
      setEditor(created);
    }, setError);
  }, []);
  useLayoutEffect(() => {
    if (!editor || value === latest.shown) return;
    Object.assign(latest, { original: value, shown: value });
    const [cursor, { left, top }] = [editor.getCursor(), editor.getScrollInfo()];
    editor.setValue(normalize(value));
    editor.setOption('indentWithTabs', /^\t/m.test(value));
    // Undo would otherwise revert a colleague's change under the new base revision.
    editor.clearHistory();
    editor.setCursor(cursor, null, { scroll: false });
    editor.scrollTo(left, top);
  }, [editor, value]);
  const isLarge = value.length > MAX_GROWING_LENGTH || normalize(value).split('\n').length > MAX_GROWING_LINES;
  useLayoutEffect(() => {
    editor?.refresh();
    if (editor?.hasFocus()) editor.scrollIntoView(null);
  }, [isLarge]);
  useLayoutEffect(() => editor?.setOption('mode', MODES.get(syntax.toLowerCase()) ?? null), [editor, syntax]);
  useLayoutEffect(() => editor?.setOption('readOnly', readOnly), [editor, readOnly]);
  useLayoutEffect(() => {
    if (!editor || !problem?.line) return undefined;
    const line = editor.addLineClass(Math.min(problem.line, editor.lineCount()) - 1, 'wrap', 'problem-line');
    const note = Object.assign(document.createElement('div'), { className: 'problem-note', textContent: problem.text });
    const widget = editor.addLineWidget(line, note);
    return () => {
      widget.clear();
      editor.removeLineClass(line, 'wrap', 'problem-line');
    };
  }, [editor, problem]);
  const jump = (/** @type {Problem} */ { line, column }) => {
    editor?.focus();
    editor?.setCursor(line - 1, column - 1);
    editor?.scrollIntoView(null, 80);
  };
  const format = [...endingsOf(value).map(endingName), ...(value.startsWith(BOM) ? ['BOM'] : [])].join(' + ');
  return html`<div class=${isLarge ? 'code-editor large' : 'code-editor'}>
    <${Failure} error=${error} /><div ref=${element}></div>
    <small class="head soft">
      <span>${t('Ctrl+F searches. Ctrl+] and Ctrl+[ indent.')}</span><span>${format}</span></small>
    ${problem && html`<div class="notice error" role="alert"><span>${problem.text}</span>
      ${problem.line > 0 && html`<button type="button" onClick=${() => jump(problem)}>
        ${t('Go to line {0}', problem.line)}</button>`}</div>`}</div>`;
}
