// Runs steps with node-zookeeper-client. Arguments: the connect string, a user, and for each step an operation, a path and a length.
//
// Says "done: CODE" after each step. Ends with code 1 if the connection is lost.
'use strict';

const path = require('path');
const { createRequire } = require('module');

// The package lies in the folder that the process was started in, or in one above it.
const zookeeper = createRequire(path.join(process.cwd(), 'refused_steps.js'))('node-zookeeper-client');

const [servers, user, ...steps] = process.argv.slice(2);
const client = zookeeper.createClient(servers, { sessionTimeout: 60000 });

const operations = {
    create: (znode, length, then) => client.create(znode, Buffer.alloc(length), then),
    multi: (znode, length, then) => client.transaction().create(znode, Buffer.alloc(length)).commit(then),
    watch: (znode, length, then) => client.exists(znode + 'x'.repeat(length), () => {}, then),
    list: (znode, length, then) => client.getChildren(znode, then),
    get: (znode, length, then) => client.getData(znode, then),
    delete: (znode, length, then) => client.remove(znode, -1, then),
};

client.on('disconnected', () => process.exit(1));
client.once('connected', async () => {
    client.addAuthInfo('digest', Buffer.from(user + ':secret'));
    for (let at = 0; at < steps.length; at += 3) {
        const error = await new Promise(then => operations[steps[at]](steps[at + 1], Number(steps[at + 2]), then));
        await new Promise(then => process.stdout.write(`done: ${error ? error.getCode() : 0}\n`, then));
    }
    process.exit(0);
});
client.connect();
