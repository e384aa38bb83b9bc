import assert from 'node:assert/strict';
import { FieldType, InfluxDB } from 'influx';

const influx = new InfluxDB(`${process.argv[2]}/node`);
influx.addSchema({ measurement: 'door', tags: ['room'], fields: { state: FieldType.STRING, count: FieldType.INTEGER, open: FieldType.BOOLEAN } });
assert.equal((await influx.ping(60000))[0].online, true);
await influx.createDatabase('node');
assert.ok((await influx.getDatabaseNames()).includes('node'));
await influx.createRetentionPolicy('week', { duration: '7d', replication: 1 });
assert.deepEqual((await influx.showRetentionPolicies()).map((policy) => policy.name), ['autogen', 'week']);
await influx.writePoints([
  { measurement: 'door', tags: { room: 'hall' }, fields: { state: 'ajar "a bit"', count: 3, open: true }, timestamp: '1700000000123456789' },
  { measurement: 'door', tags: { room: 'shed' }, fields: { state: 'shut', count: 4, open: false }, timestamp: '1700000001000000000' },
]);

const [{ time, ...row }] = await influx.query('SELECT * FROM door WHERE room = $room', { placeholders: { room: 'hall' } });
assert.deepEqual([time.getNanoTime(), row], ['1700000000123456789', { count: 3, open: true, room: 'hall', state: 'ajar "a bit"' }]);
const [sums, none] = await influx.query(['SELECT sum(count) FROM door GROUP BY room', 'SELECT * FROM nothing'], { precision: 'ms' });
assert.deepEqual([sums.group({ room: 'shed' })[0].sum, none.length], [4, 0]);
assert.deepEqual([await influx.getMeasurements(), await influx.getSeries()], [['door'], ['door,room=hall', 'door,room=shed']]);
await assert.rejects(influx.query('SELECT * FROM door', { database: 'missing' }), /database not found/);

await influx.createContinuousQuery('hourly', 'SELECT sum(count) INTO counts FROM door GROUP BY time(1h)');
assert.deepEqual((await influx.showContinousQueries()).map((query) => query.name), ['hourly']);
await influx.dropContinuousQuery('hourly');
await influx.dropSeries({ measurement: (name) => name.name('door'), where: (tags) => tags.tag('room').equals.value('hall') });
assert.deepEqual(await influx.getSeries(), ['door,room=shed']);
await influx.dropDatabase('node');
assert.ok(!(await influx.getDatabaseNames()).includes('node'));
