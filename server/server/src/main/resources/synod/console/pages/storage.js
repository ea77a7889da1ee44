// The disks of one server, its snapshots and its backups, and the largest subtrees.
import {h, useEffect, useState} from '../core/view.js';
import {commandPath, get, send, treePath} from '../core/api.js';
import {amount, bytes, capital, count, millis, parentOf, percent, plural} from '../core/format.js';
import {live} from '../core/live.js';
import {useAction, useAnswer} from '../core/requests.js';
import {useRole} from '../core/roles.js';
import {href} from '../core/route.js';
import {Chart} from '../ui/chart.js';
import {announce, Dialog} from '../ui/dialog.js';
import {Badge, Bar, Card, download, Facts, Failure, Loaded, Reload, Table, Time} from '../ui/parts.js';

/** The command snapshot answers like that of ZooKeeper, with a status and no text. */
const BACKUP_FAILURES = {
    429: 'The last backup was less than admin.rateLimiterIntervalInMS ago. Try again later.',
    500: 'The server cannot write a snapshot: its disk is full, or it reloads its data. Use another server.',
    503: 'This server takes no backups: it uses ZAB, has not caught up with a quorum, or admin.snapshot.enabled is false.',
};

function Disk({disk}) {
    const {freeBytes, sizeBytes, lowBytes, reserveBytes} = disk;
    const [level, state] = freeBytes < reserveBytes ? ['critical', 'almost full'] : freeBytes < lowBytes ? ['warning', 'low'] : ['ok', 'enough space'];
    const used = free => sizeBytes > 0 ? 1 - free / sizeBytes : 0;
    return h(Card, {title: `${capital(disk.folder)} disk`, tools: h(Badge, {level}, state)},
        h('p', h('b.big', bytes(freeBytes)), ` free of ${bytes(sizeBytes)}; ${percent(used(freeBytes))} in use`),
        h(Bar, {level, share: used(freeBytes), marks: [used(lowBytes), used(reserveBytes)]}),
        h('p.muted', `The server warns below ${bytes(lowBytes)} of free space. Below ${bytes(reserveBytes)}, it refuses writes that add data.`));
}

function BackupDialog({server, onClose}) {
    const action = useAction();
    async function save() {
        const response = await send('POST', commandPath('snapshot'), {signal: null}).catch(error => {
            throw error.status in BACKUP_FAILURES ? new Error(BACKUP_FAILURES[error.status]) : error;
        });
        if (!response.headers.has('last_zxid')) {
            throw new Error('The server is not serving clients, so it cannot take a backup. Use another server.');
        }
        const name = `synod-${response.headers.get('last_zxid')}.backup`;
        download(name, [await response.blob()]);
        announce(`The backup is complete. Check the file with: synod backup verify ${name}`);
        onClose();
    }
    return h(Dialog, {title: 'Take a backup', submit: 'Take and download', action, onSubmit: save, onClose},
        h('p', `Server ${server.id} writes a snapshot of ${count(server.znodes)} znodes with ${bytes(server.dataBytes)} of data. Clients continue to work.`),
        h('p', 'The file contains all znodes, regardless of ACLs.'));
}

function Verification({name, member}) {
    const action = useAction();
    const [result, setResult] = useState(null);
    const verify = () => action.run(async () => setResult(await get(`api/v1/backups/${name}`, {member}, null)));
    return [
        h('div.tools',
            h('button.small', {onClick: verify, 'aria-disabled': action.isBusy, title: name}, action.isBusy ? 'Reading…' : 'Verify'),
            h('span', {role: 'status'}, result && h(Badge, {level: result.good ? 'ok' : 'critical'}, result.good ? 'good' : 'damaged'))),
        result?.damage && h('p', `${capital(result.damage)}. Use another backup.`),
        h(Failure, {error: action.error}),
    ];
}

function BackupList({member, newest}) {
    const {isOperator} = useRole();
    // The list is read again after each new backup.
    const answer = useAnswer('api/v1/backups', {member});
    useEffect(() => {
        if (answer.data) {
            answer.reload();
        }
    }, [newest]);
    const columns = [
        ['Time', backup => h(Time, {at: backup.timeMillis}), 'main'],
        ['Zxid', backup => h('span.mono', backup.zxid)],
        ['Size', backup => bytes(backup.bytes)],
        isOperator && ['Checksums', backup => h(Verification, {name: backup.name, member}), 'wide'],
    ];
    return h(Card, {title: 'Scheduled backups', tools: h(Reload, {answer})}, h(Loaded, {answer}, ({backups, total}) => [
        h(Table, {columns, rows: backups, keyOf: backup => backup.name, empty: 'No backups in synod.backup.dir on this server.'}),
        total > backups.length && h('p.muted', `These are the newest of ${count(total)} backups.`),
    ]));
}

function Subtrees({path}) {
    const answer = useAnswer(treePath(path), {op: 'usage', limit: 15});
    const tools = [
        path !== '/' && h('a.button', {href: href('storage', {path: parentOf(path)})}, 'Up'),
        h('a.button', {href: href('data', {path})}, 'Open in Data'),
        h(Reload, {answer}),
    ];
    return h(Card, {title: `Largest subtrees of ${path}`, tools}, h(Loaded, {answer}, ({subtrees, hidden}) => {
        const share = size => size.memoryBytes / subtrees[0].memoryBytes;
        const columns = [
            ['Path', size => h('a.mono', {href: href('storage', {path: size.path})}, size.path), 'main'],
            ['Share', size => h('span.share', h(Bar, {share: share(size)}), h('span', percent(share(size)))), 'wide'],
            ['Memory', size => bytes(size.memoryBytes), 'number'],
            ['Data', size => bytes(size.dataBytes), 'number'],
            ['Znodes', size => count(size.znodes), 'number'],
        ];
        return [
            h(Table, {columns, rows: subtrees, keyOf: size => size.path}),
            hidden > 0 && h('p.muted', `The sizes leave out ${plural(hidden, 'znode')} that you may not read.`),
        ];
    }));
}

export function StoragePage({query}) {
    const {isOperator} = useRole();
    const {storage, server} = live.use().now;
    const {backups} = storage;
    const [isSaving, setSaving] = useState(false);
    return [
        h('div.columns', storage.disks.map(disk => h(Disk, {disk}))),
        h('div.columns',
            h(Chart, {title: 'Fsync latency', format: millis, lines: [['p99', 'fsyncP99Millis'], ['Median', 'fsyncP50Millis']]}),
            h(Chart, {title: 'Fsyncs per second', format: amount, lines: [['Journal', 'fsyncs']]})),
        h('div.columns',
            h(Card, {title: 'Snapshots'}, h(Facts, {
                rows: [
                    ['Last snapshot', storage.snapshotMillis ? h(Time, {at: storage.snapshotMillis}) : 'None since startup'],
                    storage.snapshotZxid && ['Snapshot zxid', h('span.mono', storage.snapshotZxid)],
                    storage.snapshotBytes > 0 && ['Snapshot size', bytes(storage.snapshotBytes)],
                    ['Current zxid', h('span.mono', server.zxid)],
                    ['Data', `${bytes(server.dataBytes)} in ${count(server.znodes)} znodes`],
                    server.dataLimitBytes > 0 && ['Memory used', `${bytes(server.dataMemoryBytes)} of at most ${bytes(server.dataLimitBytes)}`],
                ],
            })),
            h(Card, {title: 'Backups', tools: isOperator && !query.member && h('button', {onClick: () => setSaving(true)}, 'Take a backup')},
                backups
                    ? h(Facts, {rows: [['Last backup', h(Time, {at: backups.lastMillis})], ['Failures', count(backups.failures)]]})
                    : h('p', 'Scheduled backups are disabled. Set synod.backup.dir to enable them.'),
                h('p.muted', 'To check a downloaded backup, run synod backup verify FILE.'))),
        backups && h(BackupList, {member: query.member, newest: backups.lastMillis}),
        h(Subtrees, {path: query.path?.startsWith('/') ? query.path : '/'}),
        isSaving && h(BackupDialog, {server, onClose: () => setSaving(false)}),
    ];
}
