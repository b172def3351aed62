// The form fields for a value: text, hexadecimal bytes, or a file.

import { query } from '../api/calls.js';
import { useData } from '../api/use-data.js';
import { useMemo, useState } from '../lib/preact.hooks.js';
import { fromArray, utf8 } from '../text/bytes.js';
import { asHex, asText, bytesOf, draftOf } from '../text/draft.js';
import { formatJson, isJson, jsonError } from '../text/json.js';
import { lineOfJsonError } from '../text/json-line.js';
import { looksLikeYaml } from '../text/yaml.js';
import { useSettled } from './hooks.js';
import { html } from './html.js';
import { attempt } from './notices.js';

/** @import { Draft } from '../text/draft.js' */
/** @import { FieldEvent } from './fields.js' */

/** The node does not check longer texts. */
const yamlLengthMax = 1_000_000;

/** For longer values, the work that is not needed for saving waits until the user stops typing. */
const quickLengthMax = 500;

const typingMs = 300;

/**
 * Returns the fields, and their bytes, which are null while they are invalid. The problem says why the text is not the
 * JSON or YAML that it must be. hasNewProblem() finds one that the user has not seen yet.
 * @param {string} before
 * @param {string} name the key, whose ending may name the format
 * @param {boolean} isSecret a secret is not checked, because a check sends it to the node, and an error quotes it
 */
export function useValueEditor(before, name, isSecret) {
  const [draft, setDraft] = useState(() => draftOf(before));
  const bytes = useMemo(() => bytesOf(draft), [draft]);
  const settledBytes = useSettled(bytes, draft.text.length > quickLengthMax ? typingMs : 0);
  const text = draft.form === 'Text' && !isSecret ? draft.text : null;
  const old = useMemo(() => formatOf(utf8(before) ?? ''), [before]);
  const isYamlName = /\.ya?ml$/i.test(name);
  const wasYaml = useYamlCheck(old.mayBeYaml && !isSecret ? old.text : null).value?.problem === null;
  const mustBeJson = !isYamlName && (old.isJson || /\.json$/i.test(name));
  const yaml = text !== null && (isYamlName || (wasYaml && !mustBeJson)) ? text : null;
  const settledYaml = useSettled(yaml, typingMs);
  const checked = useYamlCheck(settledYaml === yaml ? yaml : null).value;
  const jsonProblem = useMemo(
    () => (text && (mustBeJson || (yaml === null && /^\s*\{/.test(text))) ? findJsonProblem(text, old.isJson) : null),
    [text, mustBeJson, yaml],
  );
  return {
    fields: html`<${ValueFields} draft=${draft} bytes=${bytes} settledBytes=${settledBytes} onChange=${setDraft} />`,
    bytes,
    settledBytes,
    isText: draft.form === 'Text',
    problem: checked?.problem ? `This is not valid YAML. Line ${checked.line}: ${checked.problem}` : jsonProblem,
    /** @param {AbortSignal} signal */
    hasNewProblem: async signal => !checked && Boolean((await checkYaml(yaml, signal).catch(() => null))?.problem),
  };
}

/** @param {string} text */
function formatOf(text) {
  return { text, isJson: isJson(text), mayBeYaml: !isJson(text) && looksLikeYaml(text) };
}

/** @type {(text: string | null, signal: AbortSignal) => Promise<{ line: number, problem: string | null } | null>} */
async function checkYaml(text, signal) {
  return text === null || text.length > yamlLengthMax ? null : query('/console/api/yaml', { text }, signal);
}

/** @param {string | null} text */
function useYamlCheck(text) {
  return useData(({ signal }) => checkYaml(text, signal), [text], { isPaused: text === null });
}

/** @type {(text: string, wasJson: boolean) => string | null} */
function findJsonProblem(text, wasJson) {
  const error = jsonError(text);
  const verdict = wasJson ? 'The value was valid JSON, and no longer is' : 'This is not valid JSON';
  return error && `${verdict}. Line ${lineOfJsonError(text)}: ${error.replace(/ at position .*/s, '')}`;
}

/**
 * @param {{ draft: Draft, bytes: string | null, settledBytes: string | null, onChange: (draft: Draft) => void }} props
 */
function ValueFields({ draft, bytes, settledBytes, onChange }) {
  const layOut = () => (draft.form === 'Text' && formatJson(draft.text)) || draft.text;
  const mayFormat = useMemo(() => layOut() !== draft.text, [settledBytes, draft.form]);
  /** Keeps the text if it cannot be converted. @param {FieldEvent} event */
  const convert = ({ currentTarget: { value: form } }) => {
    const converted = bytes !== null && (form === 'Hex' ? asHex(bytes) : asText(bytes));
    onChange(converted || { ...draft });
  };
  /** @param {FieldEvent} event */
  const load = ({ currentTarget: { files } }) =>
    files?.[0] && attempt(async () => onChange(draftOf(fromArray(new Uint8Array(await files[0].arrayBuffer())))));
  return html`
    <label for="edit-value">Value</label>
    <textarea id="edit-value" rows="12" spellcheck=${false} autocomplete="off" value=${draft.text}
      onInput=${(/** @type {FieldEvent} */ event) => onChange({ ...draft, text: event.currentTarget.value })} />
    <div class="choices">
      <select aria-label="Format of the value" value=${draft.form} onInput=${convert}>
        <option>Text</option><option>Hex</option>
      </select>
      <button type="button" hidden=${!mayFormat} onClick=${() => onChange({ ...draft, text: layOut() })}>Format</button>
      <label class="button">
        Load a file<input type="file" class="unseen" aria-label="Load the value from a file" onChange=${load} />
      </label>
      <span class="muted">${draft.note}</span>
    </div>`;
}
