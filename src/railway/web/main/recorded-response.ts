/** The listener's response class. It adds the default headers, and keeps the headers and the body for the replay cache. */
import { type IncomingMessage, type OutgoingHttpHeaders, ServerResponse } from 'node:http';

export class RecordedResponse<
  Request extends IncomingMessage = IncomingMessage,
> extends ServerResponse<Request> {
  /** They are not set with `setHeader`, because Node.js would then validate and copy every header of the response once more. */
  defaults: readonly (readonly [name: string, value: string])[] = [];
  /** Header names are in lower case. */
  readonly headers: OutgoingHttpHeaders = {};
  body: unknown;

  /** @param given An object of headers that add to the defaults or replace them, or the complete list of a replay. */
  override writeHead(status: number, given?: unknown): this {
    if (Array.isArray(given)) return super.writeHead(status, given);
    const { headers } = this;
    for (const [name, value] of this.defaults) headers[name] = value;
    for (const [name, value] of Object.entries((given ?? {}) as OutgoingHttpHeaders))
      headers[name.toLowerCase()] = value;
    return super.writeHead(status, headers);
  }

  override end(...parts: unknown[]): this {
    [this.body] = parts;
    return Reflect.apply(super.end, this, parts);
  }
}
