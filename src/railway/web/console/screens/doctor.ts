/** The console's screen of the checks of `railkv doctor`, which run only when a viewer presses the button. */
import { html } from 'hono/html';
import type { DoctorReport } from '../../../../health/doctor/diagnosis.js';
import { plural } from '../../../../text/format.js';
import type { Content, Page, Screen } from '../page.js';
import { card, empty, explained, pill } from '../parts/elements.js';
import { groupAlike, problemList } from '../parts/problem-list.js';

const REMEDIES_SHOWN = 20;
const MESSAGES_SHOWN = 5;

export function doctorScreen({ lookups: { doctor }, link }: Page): Screen {
  const reading = doctor.latest;
  const { value: report, failure } = reading;
  return {
    title: 'Doctor',
    lead: 'Compares replicas, key ranges and holds. It changes nothing, and reports only what it finds twice.',
    body: [
      html`<form class="filter" method="post" action="${link('/doctor')}">
        <button class="button primary">Run the checks</button>
        <span role="status">${doctor.isRunning ? 'The checks are running.' : failure && ['The checks failed. ', explained(failure)]}</span>
      </form>`,
      card(
        'Checks',
        report === undefined
          ? empty('The checks have not run yet. They take a few seconds.')
          : checks(report),
        { reading },
      ),
    ],
  };
}

function checks({ diagnoses }: DoctorReport): Content {
  return diagnoses.map(({ check, findings }) => {
    const alike = groupAlike(findings);
    return html`<div class="check">
      <h3>${pill(alike.length === 0 ? { text: 'ok', tone: 'good' } : { text: plural(findings.length, 'finding'), tone: 'bad' })} ${check.title}</h3>
      ${alike.length > 0 && problemList(alike.slice(0, REMEDIES_SHOWN), MESSAGES_SHOWN)}
      ${alike.length > REMEDIES_SHOWN && html`<p class="note">railkv doctor lists the other findings.</p>`}
    </div>`;
  });
}
