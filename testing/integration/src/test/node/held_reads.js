// Reads more than a limit allows, with node-zookeeper-client. Arguments: the connect string, and a znode.
//
// Says "done: held" if all answers came, in one session. Ends with code 1 otherwise.
'use strict';

const assert = require('assert');
const path = require('path');
const { createRequire } = require('module');

// The package lies in the folder that the process was started in, or in one above it.
const zookeeper = createRequire(path.join(process.cwd(), 'held_reads.js'))('node-zookeeper-client');

const READS = 60;
const [servers, znode] = process.argv.slice(2);
const client = zookeeper.createClient(servers, { sessionTimeout: 6000 });

client.once('connected', () => {
    client.addAuthInfo('digest', Buffer.from('node:secret'));
    const session = client.getSessionId().toString('hex');
    let left = READS;
    for (let i = 0; i < READS; i++) {
        client.getData(znode, (error, data) => {
            assert.ifError(error);
            assert.strictEqual(data.toString(), 'data');
            if (--left === 0) {
                assert.strictEqual(client.getSessionId().toString('hex'), session);
                process.stdout.write('done: held\n', () => process.exit(0));
            }
        });
    }
});
client.connect();
