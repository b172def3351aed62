// The dialog of a change that the node plans: it lists the resulting keys, and then applies exactly those.

import { apply, approve, countOf, preview } from './apply.js';
import { label, labelled } from './bytes.js';
import { ConflictError, Pending, explain, proposeChange } from './change.js';
import { fill, make, showCount } from './dom.js';
import { makePicker } from './picker.js';

/** Delay after the last typed character before asking for a preview. */
const typingMs = 200;

/**
 * Like proposeChange(), with these differences. inputs() returns the values on which the order depends, and
 * throws while they are incomplete. order() returns the order for the node. what(), lines() and done() get
 * its preview, and lines() also the comment. above(preview) returns the elements above the list of keys.
 * showKey(element, plannedKey, preview) shows the effect on the selected key. advise(error) can add a sentence to a refusal.
 */
export async function proposePlan(title, change, signal) {
  const { inputs = () => [], order, what, lines, above, showKey, advise, warns = true } = change;
  const list = make('div');
  /** The plan for the present inputs: { inputs, ended, order, preview, approval, error }. */
  let plan = null;
  try {
    return await proposeChange(title, {
      ...change,
      results: [change.results, list],
      hasComment: true,
      what: describe,
      warning: () => showWarnings(plan.preview, warns),
      lines: comment => withLarge(lines(plan.preview, comment), plan.preview),
      act: (closed, comment) => write(plan, comment),
    }, signal);
  } finally {
    forget();
  }

  function describe() {
    list.hidden = true;
    const now = inputs();
    if (plan === null || now.some((value, at) => value !== plan.inputs[at])) {
      forget();
      plan = { inputs: now, ended: new AbortController() };
      load(plan);
    }

    if (plan.error) {
      list.hidden = false;
      throw plan.error;
    }

    if (!plan.preview) {
      throw new Pending('Checking the keys …');
    }

    if (countOf(plan.preview) === 0) {
      throw new Error(`There is nothing to change.${showLeftOut(plan.preview)}`);
    }

    list.hidden = false;
    return what(plan.preview) + showLeftOut(plan.preview);
  }

  function forget() {
    plan?.ended.abort();
    plan = null;
  }

  async function load(loading) {
    await new Promise(resolve => setTimeout(resolve, typingMs));
    if (plan !== loading) {
      return;
    }

    try {
      loading.order = order();
      loading.preview = await preview(loading.order, loading.ended.signal);
      loading.approval = approve(loading.preview);
    } catch (error) {
      const advice = advise?.(error);
      loading.error = advice ? new Error(`${explain(error)} ${advice}`) : error;
    }

    if (plan === loading) {
      fill(list, loading.error ? retryButton() : [above?.(loading.preview), drawKeys(loading.preview, showKey)]);
      list.dispatchEvent(new Event('checked', { bubbles: true }));
    }
  }

  function retryButton() {
    return make('button', { type: 'button', onclick: () => {
      forget();
      list.dispatchEvent(new Event('checked', { bubbles: true }));
    } }, 'Check again');
  }

  async function write(written, comment) {
    try {
      await apply(written.order, written.approval, comment);
      return written.preview;
    } catch (error) {
      if (error instanceof ConflictError) {
        const applies = () => plan === written;
        throw new ConflictError(error.message, { button: 'Review again', accept: forget, applies });
      }

      throw error;
    }
  }
}

/** Adds the separator to the name of a folder, so that "svc/host" becomes "service/host". */
export function asFolder(name, separator) {
  return name === '' || name.endsWith(separator) ? name : name + separator;
}

/** Returns the sentences about the keys that a change leaves out; empty for none. */
export function showLeftOut({ skipped = 0, secretsLeftOut = 0, ownKeys }) {
  const verb = skipped === 1 ? 'is' : 'are';
  return (skipped > 0 ? ` ${showCount(skipped, 'expiring key')} ${verb} skipped.` : '')
    + (secretsLeftOut > 0 ? ` It leaves out ${showCount(secretsLeftOut, 'differing secret')}.` : '')
    + (ownKeys > 0 ? ' The keys of locks, elections and tasks are left out.' : '');
}

/** Returns null if there are none. Otherwise the user has to confirm the change "anyway". */
function showWarnings(previewed, warnsOfOverwriting) {
  const large = 'This change sends watchers more than 4 MiB at once, which stops the watches of many etcd '
    + 'clients. Continue only if all watchers of these keys accept larger messages. Otherwise change fewer '
    + 'keys at once, or use PowerShell with -NonAtomic.';
  const warnings = [previewed.surprise, previewed.isLarge && large, warnsOfOverwriting && showOverwritten(previewed)];
  return warnings.filter(Boolean).join(' ') || null;
}

function withLarge(commands, { isLarge }) {
  return commands && isLarge ? { powershell: `${commands.powershell} -Large` } : commands;
}

function showOverwritten({ changed, overwritten }) {
  if (changed === 0) {
    return null;
  }

  const subject = changed === 1 ? 'This key already exists' : `${showCount(changed, 'key')} already exist`;
  const names = overwritten.map(key => label(atob(key))).join(', ');
  return `${subject} and will be overwritten: ${names}${changed > overwritten.length ? ' …' : ''}`;
}

function drawKeys(previewed, showKey) {
  const draw = planned => [
    drawEffect(planned),
    make('span', { class: 'name' }, labelled(atob(planned.key))),
    planned.isSecret && make('span', { class: 'badge warn' }, 'secret'),
  ];
  if (!showKey) {
    return drawList(previewed.keys.map(planned => make('div', null, draw(planned))), countOf(previewed));
  }

  const picker = makePicker((element, planned) => showKey(element, planned, previewed));
  return [drawList(previewed.keys.map(planned => picker.button(planned, draw(planned))), countOf(previewed)), picker.element];
}

/** Lists the first of a number of resulting keys. */
export function drawList(items, count) {
  const rest = count - items.length;
  return make('div', { class: 'planned' },
    make('ol', { class: 'differences', tabindex: 0, 'aria-label': 'Resulting keys' },
      items.map(item => make('li', null, item))),
    rest > 0 && make('p', { class: 'muted' }, `and ${rest.toLocaleString('en')} more`));
}

function drawEffect({ isDeleted, modRevision }) {
  if (isDeleted) {
    return make('span', { class: 'badge bad' }, 'delete');
  }

  return modRevision === 0
    ? make('span', { class: 'badge good' }, 'add')
    : make('span', { class: 'badge' }, 'change');
}
