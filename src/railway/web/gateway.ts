/**
 * The dependencies that the HTTP API, the shop and the console receive from the process that runs them. The gateway keeps no state
 * except caches and rate limits, so any number of gateways can serve one cluster.
 */
import type { Context } from 'hono';
import type { RailkvClient } from '../../client/index.js';
import type { Clock, Logger } from '../../env/env.js';
import type { Brand } from '../sales/brand.js';

export interface Gateway {
  readonly railkv: RailkvClient;
  readonly clock: Clock;
  readonly log: Logger;
  /** The address at which browsers reach this listener, such as `https://tickets.example/shop`, without a trailing slash. */
  readonly publicUrl: string;
  /** The path of `publicUrl`, such as `/shop`, or empty. Routes are declared without it, and every link starts with it. */
  readonly basePath: string;
  /** The railway's own name, logo, colours and links. Absent if none are configured, and on the console. */
  readonly brand?: Brand | undefined;
  /** Returns a new unguessable idempotency key. */
  newKey(): string;
}

/** The person or program whose orders a request may see and change. */
export interface Buyer {
  /** The name that owns the orders. Pass it as `buyer` in every SDK call. It is never empty. */
  readonly name: string;
  /** The e-mail address that the identity provider has verified, if there is one. */
  readonly email?: string;
  /** The subject of the token, if a program with the role `seller` or `agency` acts for the buyer. */
  readonly seller?: string;
  /** The seller that the orders of this request store. It is absent for a visitor of the shop. */
  readonly soldBy?: string;
}

/** Authenticates requests. Both methods also apply the buyer's rate limit to requests that change something. */
export interface Identity {
  /**
   * Returns the buyer of an API request, from its headers. Cookies are ignored, so that no other site can send one in a visitor's name.
   * @throws RailkvError UNAUTHENTICATED, PERMISSION_DENIED or RATE_LIMITED.
   */
  buyerOfHeaders(context: Context): Promise<Buyer>;
  /**
   * Returns the buyer of a page request, from its session cookie, or undefined if the visitor must sign in first.
   * @param countedAs Makes a GET that changes something count against the buyer's rate limit.
   * @throws RailkvError RATE_LIMITED.
   */
  buyerOfSession(context: Context, countedAs?: 'POST'): Promise<Buyer | undefined>;
  /** Returns the link that starts a sign-in and ends at the shop's path `returnTo`, or undefined if the cluster needs no sign-in. */
  signInUrl(returnTo: string): string | undefined;
  /** The action of the form that signs a visitor out with a POST. It is absent if the cluster needs no sign-in. */
  readonly signOutUrl?: string;
}
