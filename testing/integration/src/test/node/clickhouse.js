// Runs ClickHouse as a library with a KeeperMap table. Arguments: the servers, the name of the table, and options of the client.
'use strict';

const assert = require('assert');
const fs = require('fs');
const path = require('path');
const {Session} = require(path.resolve('..', '..', 'node_modules', 'chdb'));

const [servers, table, ...options] = process.argv.slice(2);
const ROWS = 2000;

const nodes = servers.split(',').map(server => server.split(':')).map(([host, port]) => `<node><host>${host}</host><port>${port}</port></node>`);
fs.writeFileSync('config.xml', `<clickhouse>
    <zookeeper>${nodes.join('')}${options.map(option => `<${option}>true</${option}>`).join('')}</zookeeper>
    <keeper_map_path_prefix>/maps</keeper_map_path_prefix>
</clickhouse>`);

const session = new Session('db', {connectionArgs: ['--config-file=' + path.resolve('config.xml')]});
const query = sql => session.query(sql, 'TabSeparated').trim();
const count = event => Number(query(`SELECT sum(value) FROM system.events WHERE event = '${event}'`));
const requests = () => count('ZooKeeperTransactions');

query(`CREATE TABLE ${table} (key UInt64, value String) ENGINE = KeeperMap('/${table}') PRIMARY KEY key`);

query(`INSERT INTO ${table} SELECT number, toString(number) FROM numbers(${ROWS})`);
const before = requests();
assert.strictEqual(query(`SELECT count(), sum(toUInt64(value)) FROM ${table}`), `${ROWS}\t${ROWS * (ROWS - 1) / 2}`);
console.log(`done: read with ${requests() - before} requests`);

query(`ALTER TABLE ${table} UPDATE value = 'new' WHERE key < 10`);
query(`ALTER TABLE ${table} DELETE WHERE key >= 500`);
assert.strictEqual(query(`SELECT count(), countIf(value = 'new') FROM ${table}`), '500\t10');
console.log('done: change');

// The value fills several blocks. The client counts the bytes at its socket, so a connection without compression shows.
const LARGE = 2500000;
const value = `repeat('0123456789', ${LARGE / 10})`;
query(`INSERT INTO ${table} SELECT ${ROWS}, ${value}`);
assert.strictEqual(query(`SELECT value = ${value} FROM ${table} WHERE key = ${ROWS}`), '1');
query(`ALTER TABLE ${table} DELETE WHERE key = ${ROWS}`);
const form = event => count(event) > LARGE ? 'plain' : 'compressed';
console.log(`done: sent ${form('ZooKeeperBytesSent')}, received ${form('ZooKeeperBytesReceived')}`);

query(`DROP TABLE ${table} SYNC`);
console.log('done: drop');
session.close();
