/** The operator console: read-only pages about one cluster. The process that mounts it adds authentication and the security headers. */
import type { Context } from 'hono';
import type { Gateway } from '../gateway.js';
import { type Route, type RoutedApp, routedApp } from '../http/routes.js';
import type { MetricsSource } from './gateway-load.js';
import { type Frame, renderPage } from './layout.js';
import { Lookups } from './lookups.js';
import { linkTo, type Page, type Screen } from './page.js';
import { empty } from './parts/elements.js';
import type { ClusterPoller } from './poller.js';
import { doctorScreen } from './screens/doctor.js';
import { groupScreen, groupsScreen } from './screens/groups.js';
import { movesScreen } from './screens/moves.js';
import { nodesScreen } from './screens/nodes.js';
import { outboxScreen } from './screens/outbox.js';
import { overviewScreen, problemsScreen } from './screens/overview.js';
import { roomsScreen } from './screens/rooms.js';
import { runsScreen, seatsScreen } from './screens/runs.js';
import { trafficScreen } from './screens/traffic.js';

const SCREENS: Readonly<Record<string, (page: Page) => Screen | Promise<Screen>>> = {
  '/': overviewScreen,
  '/problems': problemsScreen,
  '/traffic': trafficScreen,
  '/groups': groupsScreen,
  '/groups/:group{[0-9]{1,15}}': groupScreen,
  '/nodes': nodesScreen,
  '/moves': movesScreen,
  '/runs': runsScreen,
  '/runs/seats': seatsScreen,
  '/rooms': roomsScreen,
  '/outbox': outboxScreen,
  '/doctor': doctorScreen,
};

/**
 * The checks of `railkv doctor` run again only if their last result is at least this old. They are costly, because they read
 * every replica's status twice.
 */
const DOCTOR_PAUSE_MS = 5_000;

const UNREAD: Screen = {
  title: 'Connecting',
  body: empty('The console has not read the cluster yet.'),
  httpStatus: 503,
};
const NOT_FOUND: Screen = {
  title: 'Page not found',
  body: empty('The console has no page at this address.'),
  httpStatus: 404,
};
const FAILED: Screen = {
  title: 'Internal error',
  body: empty('This page failed. The log of railkv web has the cause.'),
  httpStatus: 500,
};

/**
 * @param poller The caller starts and stops it.
 * @param signOutUrl The action of the form that signs a viewer out, if viewers must sign in.
 * @param shops The metrics of the gateways that serve the shop.
 */
export function consoleApp(
  gateway: Pick<Gateway, 'railkv' | 'clock' | 'log' | 'basePath'>,
  poller: ClusterPoller,
  signOutUrl?: string,
  shops: readonly MetricsSource[] = [],
): RoutedApp {
  const lookups = new Lookups(gateway, shops);
  const link: Page['link'] = (path, query) => linkTo(gateway.basePath, path, query);
  const frameOf = ({ req }: Context): Frame => ({
    link,
    path: req.path,
    query: req.query(),
    reading: poller.status,
    signOutUrl,
  });
  const respond = async (context: Context, screen: Screen, frame = frameOf(context)): Promise<Response> =>
    context.html(await renderPage(frame, screen), screen.httpStatus ?? 200);
  // An error page builds its links from `/` and not from the request's path. That path may be anything, including `//host`, which
  // would link to another site.
  const respondWithError = (context: Context, screen: Screen) =>
    respond(context, screen, { ...frameOf(context), path: '/', query: {} });

  const show = async (context: Context, render: (typeof SCREENS)[string]): Promise<Response> => {
    await poller.watch();
    const frame = frameOf(context);
    const status = frame.reading.value;
    if (status === undefined) return respond(context, UNREAD);
    return respond(
      context,
      await render({ ...frame, poller, lookups, status, nowMs: gateway.clock.wallMs() }),
      frame,
    );
  };
  const runDoctor = async (context: Context): Promise<Response> => {
    await lookups.doctor.refresh(DOCTOR_PAUSE_MS);
    return context.redirect(link('/doctor'), 303);
  };
  const screens = Object.entries(SCREENS).map(
    ([path, render]): Route => ['GET', path, 'read', (context) => show(context, render)],
  );
  const app = routedApp([...screens, ['POST', '/doctor', 'sale', runDoctor]]);
  app.notFound((context) => respondWithError(context, NOT_FOUND));
  app.onError((error, context) => {
    gateway.log.error({ err: error, path: context.req.path }, 'console page failed');
    return respondWithError(context, FAILED);
  });
  return app;
}
