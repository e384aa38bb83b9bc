import { createServer } from 'node:net';
import { Readable } from 'node:stream';
import { setTimeout } from 'node:timers/promises';
import { Aedes } from 'aedes';

const [port, stallSeconds, isStrict, replayDelaySeconds] = process.argv.slice(2).map(Number);
const broker = await Aedes.createBroker();

// A slow database, which stalls in each backlog before its third message.
const readBacklog = broker.persistence.outgoingStream.bind(broker.persistence);
async function* stalling(backlog) {
  let count = 0;
  for await (const packet of backlog) {
    await setTimeout(++count === 3 ? stallSeconds * 1000 : 0);
    yield packet;
  }
}

if (stallSeconds > 0) {
  broker.persistence.outgoingStream = (client) => Readable.from(stalling(readBacklog(client)));
}

const readRetained = broker.persistence.createRetainedStreamCombi.bind(broker.persistence);
async function* delayed(retained) {
  await setTimeout(replayDelaySeconds * 1000);
  yield* retained;
}

if (replayDelaySeconds > 0) {
  broker.persistence.createRetainedStreamCombi = (filters) => Readable.from(delayed(readRetained(filters)));
}

// An access list that ends the connection for any other filter.
if (isStrict) {
  broker.authorizeSubscribe = (_, subscription, done) => done(subscription.topic === 'm/+' ? null : new Error('forbidden'), subscription);
}

createServer(broker.handle).listen(port, '127.0.0.1');
