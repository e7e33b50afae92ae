/** Shows problems with their remedies. The console changes nothing itself, so a remedy offers commands to copy. */
import { html } from 'hono/html';
import type { Finding } from '../../../../health/doctor/finding.js';
import { needsAttention } from '../../../../health/problems.js';
import { type Passage, splitCommands } from '../../../../text/suggested-commands.js';
import type { Content, Html } from '../page.js';

/** Renders a sentence in which each railkv command has a button that copies it. */
export const withCommands = (text: string): Content => splitCommands(text).map(renderPassage);

const renderPassage = ({ text, isCommand }: Passage): Content =>
  isCommand
    ? html`<span class="command"><code>${keepingOptionsWhole(text)}</code><button type="button" data-copy aria-label="Copy ${text}">Copy</button></span>`
    : text;

/** Keeps each option of a command on one line of text, because a browser would otherwise wrap after the option's dashes. */
const keepingOptionsWhole = (command: string): Content =>
  command
    .split(/(?<= )(--[a-z-]{1,20})(?= |$)/)
    .map((part, at) => (at % 2 === 1 ? html`<span class="option">${part}</span>` : part));

/**
 * Renders the advice for a problem as a list with one item for each clause, so that each command stays beside the condition under
 * which it applies.
 */
export function remedy(next: string): Html {
  const steps: Content[][] = [[]];
  for (const passage of splitCommands(next)) {
    const [first = '', ...others] = passage.isCommand ? [passage.text] : passage.text.split('; ');
    steps.at(-1)?.push(renderPassage({ ...passage, text: first }));
    steps.push(...others.map((text) => [text]));
  }
  return html`<ol class="remedy" aria-label="Next steps">${steps.map((step) => html`<li>${step}</li>`)}</ol>`;
}

/** Problems of one kind that have the same remedy, such as all groups that lost their leader with the same nodes. */
export type Alike = readonly [Finding, ...Finding[]];

export function groupAlike(problems: readonly Finding[]): Alike[] {
  const alike = Map.groupBy(problems, ({ kind, next }) => `${kind} ${next}`);
  return [...alike.values()] as [Finding, ...Finding[]][];
}

/**
 * Renders problems in sets that share a remedy.
 * @param messagesMax The maximum number of problem messages that are listed above one remedy. Further messages are only counted.
 */
export function problemList(groups: readonly Alike[], messagesMax = Number.POSITIVE_INFINITY): Html {
  const items = groups.map((alike) => {
    const [first] = alike;
    const tone = needsAttention(first) ? 'bad' : 'warn';
    const more = alike.length - messagesMax;
    return html`<li class="problem ${tone}" data-key="${first.kind} ${first.subject}">
      <div><span class="pill ${tone}">${first.kind}</span></div>
      <div>
        ${alike.slice(0, messagesMax).map(({ kind, subject, message }) => html`<p class="message" data-problem="${kind} ${subject}">${message}</p>`)}
        ${more > 0 && html`<p class="more">and ${more} more with the same remedy</p>`}
        ${remedy(first.next)}
      </div>
    </li>`;
  });
  return html`<ul class="problems">${items}</ul>`;
}
