// The form fields for a value: text, hexadecimal bytes, or a file.

import { fromArray, fromText, utf8 } from './bytes.js';
import { make, setText } from './dom.js';
import { lineOfJsonError } from './jsonline.js';
import { formatJson, jsonError } from './value.js';
import { checkYaml, looksLikeYaml } from './yaml.js';

const byteOrderMark = '\ufeff';

const names = { '\r\n': 'Windows', '\n': 'Unix', '\r': 'old Mac' };

/** Text fields cannot show these characters. */
const hidden = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f]/;

/** Delay after the last typed character before checking YAML. */
const typingMs = 300;

/**
 * Creates the fields: { elements, bytes(), isText(), problem(), check() }. bytes() throws while the input is invalid. problem()
 * explains why the text is not the JSON or YAML that it was or looks like; null if there is no problem. check() returns whether
 * it has found a new problem. name() returns the key, which may end in .yaml. While isSecret() is true, the text is
 * not checked, because a check sends it to the node, and an error quotes it.
 */
export function valueField(before, name, isSecret) {
  const wasJson = formatJson(utf8(before) ?? '') !== null;
  /** Whether the value was valid YAML, once this is known. */
  let wasYaml = false;
  const text = make('textarea', { id: 'edit-value', rows: 12, spellcheck: 'false', autocomplete: 'off' });
  const form = make('select', { 'aria-label': 'Format of the value' }, make('option', null, 'Text'), make('option', null, 'Hex'));
  const file = make('input', { type: 'file', class: 'unseen', 'aria-label': 'Load the value from a file' });
  const format = make('button', { type: 'button', onclick: layOut }, 'Format');
  const note = make('span', { class: 'muted' });

  /** The last checked YAML: { text, problem, line }. */
  let checked = { text: null };
  let checking;

  /** The bytes that the text field shows, and its text then. */
  let shown;

  /** Text fields convert all line endings to \n, and hide the mark at the start of some Windows files. */
  let [lineEnd, mark] = ['\n', ''];

  show(before) || show(before, 'Hex');
  form.addEventListener('change', () => {
    // Keep the text if it cannot be converted.
    const bytes = parse(form.value === 'Hex' ? 'Text' : 'Hex');
    if (bytes === null || !show(bytes, form.value)) {
      form.value = form.value === 'Hex' ? 'Text' : 'Hex';
    }
  });
  text.addEventListener('input', () => {
    clearTimeout(checking);
    checking = setTimeout(() => check().catch(() => {}), typingMs);
  });
  check().then(async first => {
    wasYaml = before !== '' && first !== null && !first.problem;
    // Text typed in the meantime must be YAML as well.
    if (wasYaml && text.value !== first.text) {
      await check();
      text.dispatchEvent(new Event('checked', { bubbles: true }));
    }
  }).catch(() => {});
  file.addEventListener('change', async () => {
    if (file.files.length > 0) {
      const bytes = fromArray(new Uint8Array(await file.files[0].arrayBuffer()));
      show(bytes) || show(bytes, 'Hex');
      text.dispatchEvent(new Event('input', { bubbles: true }));
    }
  });
  return {
    elements: [make('label', { for: 'edit-value' }, 'Value'), text, make('div', { class: 'choices' }, form, format, make('label', { class: 'button' }, 'Load a file', file), note)],
    bytes() {
      format.hidden = form.value === 'Hex' || (formatJson(text.value) ?? text.value) === text.value;
      const bytes = parse(form.value);
      if (bytes === null) {
        throw new Error('Enter each byte as two hexadecimal digits (0 to 9, a to f).');
      }

      return bytes;
    },
    isText: () => form.value === 'Text',
    problem,
    async check() {
      const known = problem();
      await check();
      return problem() !== known;
    },
  };

  function isChecked() {
    return form.value === 'Text' && !isSecret();
  }

  function isYaml() {
    return isChecked() && formatJson(text.value) === null && (mustBeYaml() || looksLikeYaml(text.value));
  }

  function mustBeYaml() {
    return wasYaml || /\.ya?ml$/i.test(name());
  }

  function problem() {
    const error = isChecked() && (wasJson || /^\s*\{/.test(text.value)) ? jsonError(text.value) : null;
    if (error) {
      const verdict = wasJson ? 'The value was valid JSON, and no longer is' : 'This is not valid JSON';
      return `${verdict}. Line ${lineOfJsonError(text.value)}: ${error.replace(/ at position .*/s, '')}`;
    }

    const isInvalid = mustBeYaml() && isYaml() && checked.text === text.value && checked.problem;
    return isInvalid ? `This is not valid YAML. Line ${checked.line}: ${checked.problem}` : null;
  }

  /** Checks the text. Returns null if it is not YAML. */
  async function check() {
    const { value } = text;
    if (!isYaml()) {
      return null;
    }

    if (checked.text === value) {
      return checked;
    }

    const result = { text: value, ...await checkYaml(value) };
    // Responses can arrive in another order than the requests.
    if (text.value === value) {
      checked = result;
      text.dispatchEvent(new Event('checked', { bubbles: true }));
    }

    return result;
  }

  /** Shows bytes in a format. Returns false if they are not text. */
  function show(bytes, wanted = 'Text') {
    const decoded = utf8(bytes);
    if (wanted === 'Text' && (decoded === null || hidden.test(decoded))) {
      return false;
    }

    form.value = wanted;
    if (wanted === 'Hex') {
      text.value = Array.from(bytes, byte => byte.charCodeAt(0).toString(16).padStart(2, '0')).join(' ');
    } else {
      const ends = new Set(decoded.match(/\r\n|\r|\n/g));
      mark = decoded.startsWith(byteOrderMark) ? byteOrderMark : '';
      lineEnd = ends.has('\r\n') ? '\r\n' : ends.has('\n') || ends.size === 0 ? '\n' : '\r';
      text.value = decoded.slice(mark.length);
      setText(note, [
        ends.size > 1 ? `Mixed line endings: a change converts all to ${names[lineEnd]}` : lineEnd === '\n' ? '' : `${names[lineEnd]} line endings`,
        mark && 'byte order mark',
      ].filter(Boolean).join(', '));
    }

    shown = { bytes, text: text.value, form: wanted };
    return true;
  }

  /** Returns the bytes; null if they are invalid. */
  function parse(from) {
    if (text.value === shown.text && from === shown.form) {
      return shown.bytes;
    }

    const digits = text.value.replace(/\s/g, '');
    return from === 'Text' ? fromText(mark + text.value.replaceAll('\n', lineEnd))
      : /^([0-9a-f]{2})*$/i.test(digits) ? digits.replace(/../g, pair => String.fromCharCode(parseInt(pair, 16))) : null;
  }

  function layOut() {
    text.value = formatJson(text.value);
    text.dispatchEvent(new Event('input', { bubbles: true }));
  }
}
