// The dialog of a change that the node plans: it lists the resulting keys, and then applies exactly those.

import { apply, approve, countOf, preview } from '../../api/changes.js';
import { ConflictError, explain, Pending } from '../../api/errors.js';
import { useCounter } from '../../api/store.js';
import { useData } from '../../api/use-data.js';
import { rest } from '../../api/waits.js';
import { changeDialog } from '../../components/change-dialog.js';
import { listedName } from '../../components/differences.js';
import { typingMs } from '../../components/hooks.js';
import { html } from '../../components/html.js';
import { badge } from '../../components/labels.js';
import { useMemo } from '../../lib/preact.hooks.js';
import { label } from '../../text/bytes.js';
import { showCount } from '../../text/format.js';
import { Picker } from './picker.js';

/** @import { Order, PlannedKey, Preview } from '../../api/types.js' */
/** @import { Change } from '../../components/change-dialog.js' */
/** @import { Content } from '../../components/html.js' */

/**
 * @typedef {object} PlanParts
 * @property {(previewed: Preview) => string} what
 * @property {(previewed: Preview, comment: string) => ReturnType<Change['lines']>} lines
 * @property {(previewed: Preview) => string} done
 * @property {(previewed: Preview) => Content} [above] shown above the list of keys
 * @property {(planned: PlannedKey, previewed: Preview) => Content} [showKey] shows the effect on the selected key
 * @property {(error: Error) => string | false} [advise] adds a sentence to a refusal
 * @property {boolean} [isReverting] overwriting keys is the purpose, and so needs no warning
 */

/**
 * Asks for the preview of an order once the user has stopped typing.
 * @param {() => Order} order throws while the input is incomplete
 * @param {unknown[]} inputs the values on which the order depends
 */
export function usePlan(order, inputs) {
  const [checks, checkAgain] = useCounter();
  const request = useMemo(() => {
    try {
      return { order: order() };
    } catch (obstacle) {
      return { obstacle };
    }
  }, [...inputs, checks]);
  /** @param {{ signal: AbortSignal }} reading */
  const read = async ({ signal }) => {
    const asked = /** @type {Order} */ (request.order);
    await rest(typingMs, signal);
    const previewed = await preview(asked, signal);
    return { order: asked, previewed, approval: approve(previewed) };
  };
  const { value, error } = useData(read, [request], { isPaused: !request.order });
  return { request, value, error, checkAgain };
}

/** @type {(plan: ReturnType<typeof usePlan>, change: PlanParts & Omit<Change, 'what' | 'lines' | 'act'>) => Content} */
export function planDialog({ request, value, error, checkAgain }, change) {
  const { what, lines, done, above, showKey, advise, isReverting } = change;
  const ready = () => {
    const advice = error && advise?.(error);
    if (!value) {
      throw (
        request.obstacle ??
        (advice ? new Error(`${explain(error)} ${advice}`) : error) ??
        new Pending('Checking the keys …')
      );
    }

    if (countOf(value.previewed) === 0) {
      throw new Error(`There is nothing to change.${showLeftOut(value.previewed)}`);
    }

    return value;
  };
  const previewed = value?.previewed;
  const keys =
    previewed &&
    countOf(previewed) > 0 &&
    html`
    ${above?.(previewed)}
    <${Picker} items=${previewed.keys} count=${countOf(previewed)} showItem=${showPlanned}
      showPicked=${showKey && ((/** @type {PlannedKey} */ planned) => showKey(planned, previewed))} />`;
  return changeDialog({
    comment: '',
    ...change,
    subject: request,
    results: [change.results, keys, error && html`<button type="button" onClick=${checkAgain}>Check again</button>`],
    what: () => what(ready().previewed) + showLeftOut(ready().previewed),
    warning: () => showWarnings(ready().previewed, isReverting),
    lines(comment) {
      const commands = lines(ready().previewed, comment);
      return commands && previewed?.isLarge ? { powershell: `${commands.powershell} -Large` } : commands;
    },
    async act(comment) {
      const plan = ready();
      try {
        await apply(plan.order, plan.approval, comment);
        return done(plan.previewed);
      } catch (cause) {
        throw cause instanceof ConflictError
          ? new ConflictError(cause.message, { button: 'Review again', accept: checkAgain })
          : cause;
      }
    },
  });
}

/**
 * Adds the separator to the name of a folder, so that "svc/host" becomes "service/host".
 * @type {(name: string, separator: string) => string}
 */
export function asFolder(name, separator) {
  return name === '' || name.endsWith(separator) ? name : name + separator;
}

/**
 * Returns the sentences about the keys that a change leaves out.
 * @param {{ skipped?: number, secretsLeftOut?: number, ownKeys: number }} counts
 */
export function showLeftOut({ skipped = 0, secretsLeftOut = 0, ownKeys }) {
  const sentences = [
    skipped > 0 && ` ${showCount(skipped, 'expiring key')} ${skipped === 1 ? 'is' : 'are'} skipped.`,
    secretsLeftOut > 0 && ` It leaves out ${showCount(secretsLeftOut, 'differing secret')}.`,
    ownKeys > 0 && ' The keys of locks, elections and tasks are left out.',
  ];
  return sentences.filter(Boolean).join('');
}

/**
 * With a warning, the user has to confirm the change "anyway".
 * @type {(previewed: Preview, isReverting?: boolean) => string | null}
 */
function showWarnings({ surprise, isLarge, changed, overwritten, madePermanent, madePermanentCount }, isReverting) {
  /** @type {(keys: string[], count: number) => string} */
  const names = (keys, count) => keys.map(key => label(atob(key))).join(', ') + (count > keys.length ? ' …' : '');
  const existing = changed === 1 ? 'This key already exists' : `${showCount(changed, 'key')} already exist`;
  const warnings = [
    surprise,
    madePermanentCount > 1 &&
      `${showCount(madePermanentCount, 'expiring key')} become permanent: ${names(madePermanent, madePermanentCount)}.`,
    isLarge &&
      'This change sends watchers more than 4 MiB at once, which stops the watches of many etcd clients. ' +
        'Continue only if all watchers of these keys accept larger messages. Otherwise change fewer keys at once, ' +
        'or use PowerShell with -NonAtomic.',
    !isReverting && changed > 0 && `${existing} and will be overwritten: ${names(overwritten, changed)}`,
  ];
  return warnings.filter(Boolean).join(' ') || null;
}

/** @param {PlannedKey} planned */
function showPlanned({ key, isDeleted, modRevision, isSecret }) {
  const effects = [isDeleted && badge('delete', 'bad'), modRevision === 0 && badge('add', 'good'), badge('change')];
  return [effects.find(Boolean), listedName(key), isSecret && badge('secret', 'warn')];
}
