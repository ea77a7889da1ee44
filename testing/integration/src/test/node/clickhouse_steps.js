// Runs statements with ClickHouse as a library. Arguments: the servers, the options of the client with commas, and the statements.
//
// Says "done: RESULT" after each statement, or "done: error MESSAGE". The last line has the number of sessions after the first.
'use strict';

const fs = require('fs');
const path = require('path');
const {Session} = require(path.resolve('..', '..', 'node_modules', 'chdb'));

const [servers, options, ...statements] = process.argv.slice(2);

const nodes = servers.split(',').map(server => server.split(':')).map(([host, port]) => `<node><host>${host}</host><port>${port}</port></node>`);
const switches = options.split(',').filter(option => option).map(option => `<${option}>true</${option}>`);
fs.writeFileSync('config.xml', `<clickhouse>
    <zookeeper>${nodes.join('')}${switches.join('')}<operation_timeout_ms>60000</operation_timeout_ms></zookeeper>
    <keeper_map_path_prefix>/maps</keeper_map_path_prefix>
</clickhouse>`);

const session = new Session('db', {connectionArgs: ['--config-file=' + path.resolve('config.xml')]});
const query = sql => session.query(sql, 'TabSeparated').trim();

const sessions = () => Number(query("SELECT sum(value) FROM system.events WHERE event = 'ZooKeeperInit'"));
let first = 0;
for (const statement of statements) {
    try {
        console.log('done: ' + query(statement));
    } catch (error) {
        console.log('done: error ' + error.message.split('\n')[0]);
    }
    first = first || sessions();
}
console.log('done: new sessions ' + (sessions() - first));
session.close();
