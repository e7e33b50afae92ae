/**
 * Turns the SDK's calls into OpenTelemetry spans: node dist/examples/tracing.js [seeds]
 * It needs the packages @opentelemetry/api and @opentelemetry/sdk-trace-base.
 */
import { tracingChannel } from 'node:diagnostics_channel';
import { type Span, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import { BasicTracerProvider, ConsoleSpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-base';
import { connect, RailkvError, TRACING_CHANNEL, type TracedCall } from 'railkv/client';

// An application that already uses OpenTelemetry has its own provider, and does not need these lines.
const spanProcessors = [new SimpleSpanProcessor(new ConsoleSpanExporter())];
trace.setGlobalTracerProvider(new BasicTracerProvider({ spanProcessors }));

const tracer = trace.getTracer('railkv');
const spans = new WeakMap<TracedCall, Span>();
const { start, asyncEnd } = tracingChannel(TRACING_CHANNEL);
start.subscribe((message) => {
  const call = message as TracedCall;
  spans.set(call, tracer.startSpan(call.operation, { kind: SpanKind.CLIENT }));
});
asyncEnd.subscribe((message) => {
  const call = message as TracedCall;
  const span = spans.get(call);
  if (call.error instanceof RailkvError) span?.setAttribute('error.type', call.error.reason);
  if (call.error !== undefined) span?.setStatus({ code: SpanStatusCode.ERROR });
  span?.end();
});

const [seeds = '127.0.0.1:7201'] = process.argv.slice(2);
const railkv = await connect({ seeds: seeds.split(','), caller: 'tracing' });
await railkv.kv.put('tracing/platform', 'four', { ttlMs: 60_000 });
await railkv.kv.add('tracing/platform').catch(() => {}); // It fails, because the value is not a number.
await railkv.close();
