// Dialogs that work on a whole subtree. Each counts the subtree first, works in pieces, and says how far it came.
import {h, useRef, useState} from '../core/view.js';
import {call, get, inPieces, post, treePath} from '../core/api.js';
import {bytes, count, nameOf, parentOf, plural} from '../core/format.js';
import {useAction, useAnswer} from '../core/requests.js';
import {announce, Dialog} from '../ui/dialog.js';
import {Check, download, Field, Loaded, Notice} from '../ui/parts.js';
import {Difference} from './difference.js';
import {hasHiddenHash, HiddenHashes} from './hidden-hashes.js';
import {bytesOf, encode} from './value.js';

const MAX_LISTED = 1_000;

// The server's limits for one piece, and for a delete in one transaction.
const PIECE_ZNODES = 500;
const ATOMIC_ZNODES = 20_000;

const EXPORT_ATTEMPTS = 3;

const useSize = path => useAnswer(treePath(path), {op: 'count'});

/** If two fingerprints are equal, all pieces that were read between them show the same state. */
const fingerprintOf = async path => (await get(treePath(path), {op: 'count'})).fingerprint;

function refuseHidden({hidden}, effect) {
    if (hidden > 0) {
        throw new Error(`You may not read ${plural(hidden, 'znode')}, so ${effect}. Log in with an identity that may.`);
    }
}

const Size = ({answer, verb}) => h(Loaded, {answer}, size => h('p',
    `This ${verb} `, h('b', plural(size.znodes, 'znode')), ` with ${bytes(size.bytes)} of data.`,
    size.ephemerals > 0 && ` ${count(size.ephemerals)} of them belong to running sessions.`,
    size.hidden > 0 && ` You may not read ${count(size.hidden)} of them.`));

/** A copy and an export leave out ephemeral znodes. */
const lastingOf = size => size && size.znodes - size.ephemerals;
const leftOut = ({ephemerals}) => ephemerals > 0 ? ` Left out ${plural(ephemerals, 'ephemeral znode')}.` : '';

const LastingSize = ({answer, verb}) => lastingOf(answer.data) === 0
    ? h(Notice, {level: 'warning'}, `This ${verb} nothing: the znode is ephemeral, and belongs to a session.`)
    : h(Loaded, {answer}, size => h('p',
        `This ${verb} `, h('b', plural(lastingOf(size), 'znode')), ` with ${size.ephemerals > 0 ? 'at most ' : ''}${bytes(size.bytes)} of data.`,
        size.ephemerals > 0 && ` It leaves out ${plural(size.ephemerals, 'ephemeral znode')}.`,
        size.hidden > 0 && ` You may not read ${count(size.hidden)} of them.`));

const Progress = ({done, total, text}) => done > 0 && h('div.stack',
    h('progress', {value: done, max: total ?? done, 'aria-label': 'Progress'}),
    h('p', {role: 'status'}, text));

export function DeleteDialog({znode, onChanged, onClose}) {
    const {path, stat} = znode;
    const first = useRef(znode).current;
    const size = useSize(path);
    const [typed, setTyped] = useState('');
    const [gone, setGone] = useState({paths: [], left: null});
    const [wantsAtomic, setAtomic] = useState(false);
    const action = useAction();
    const total = size.data?.znodes;
    const hasChoice = total > PIECE_ZNODES && total <= ATOMIC_ZNODES;
    const atomic = hasChoice && wantsAtomic;
    async function remove(isWanted) {
        // The server refuses a piece if the subtree no longer has the size that the person has confirmed.
        let left = total;
        try {
            while (left > 0 && isWanted()) {
                const query = total === 1 ? {version: stat.version} : {recursive: true, count: left, atomic};
                const {deleted = [path], remaining = 0} = await call('DELETE', treePath(path), {query});
                left = remaining;
                setGone(last => ({paths: last.paths.concat(deleted), left}));
            }
        } finally {
            if (left > 0) {
                setTyped('');
                size.reload();
            }
            onChanged(path, left > 0 ? path : parentOf(path));
        }
        if (left === 0) {
            announce(`Deleted ${path}${total > 1 ? ` with ${plural(total - 1, 'znode')} below it` : ''}.`);
            onClose();
        }
    }
    const done = gone.paths.length;
    const isReady = total === 1 || (total != null && typed.replaceAll(',', '').trim() === String(total));
    // After a conflict, the focus must not rest on the button that deletes.
    return h(Dialog, {key: stat.mzxid, title: `Delete ${path}`, submit: 'Delete', isDangerous: true, canStop: !atomic, isReady, action, onSubmit: remove, onClose},
        stat.mzxid !== first.stat.mzxid && [
            h(Notice, {level: 'warning'}, `Another client has changed this znode, which now has version ${stat.version}.`),
            h(Difference, {from: bytesOf(first.value), to: bytesOf(znode.value)}),
        ],
        h(Size, {answer: size, verb: 'deletes'}),
        total > 1 && h(Field, {label: 'Type the number of znodes to confirm', inputMode: 'numeric', value: typed, onChange: setTyped}),
        hasChoice && h(Check, {label: 'All or nothing, in one transaction', checked: wantsAtomic, onChange: setAtomic}),
        h(Progress, {done, total: done + gone.left, text: `${action.isBusy ? '' : 'Stopped. '}${count(done)} deleted, ${count(gone.left)} left.`}),
        done > 0 && !action.isBusy && h('details',
            h('summary', done > MAX_LISTED ? `The last ${count(MAX_LISTED)} deleted znodes` : 'The deleted znodes'),
            h('pre.value', {tabIndex: 0, role: 'group', 'aria-label': 'Deleted znodes'}, gone.paths.slice(-MAX_LISTED).join('\n')),
            h('button.small', {type: 'button', onClick: () => download('deleted.txt', [gone.paths.join('\n'), '\n'])}, 'Download the whole list')));
}

export function CopyDialog({znode: {path}, isMove, onChanged, onClose}) {
    const size = useSize(path);
    const [to, setTo] = useState(isMove ? path : `${path}-copy`);
    const [done, setDone] = useState(0);
    const action = useAction();
    async function copy(isWanted) {
        const before = await get(treePath(path), {op: 'count'});
        refuseHidden(before, 'nothing was changed');
        if (lastingOf(before) === 0) {
            throw new Error(`${path} has become ephemeral, so nothing was changed.`);
        }
        let copied = 0;
        const isComplete = await inPieces(
            after => post(treePath(path), {op: isMove ? 'move' : 'copy', to, after}),
            piece => setDone(copied += piece.copied ?? piece.moved),
            isWanted).finally(() => onChanged(to, path));
        if (isComplete && !isMove && await fingerprintOf(path) !== before.fingerprint) {
            throw new Error(`${path} has changed during the copy, so ${to} can mix different moments. If that matters, delete it and copy again.`);
        }
        if (isComplete) {
            announce(`${isMove ? 'Moved' : 'Copied'} ${plural(copied, 'znode')} to ${to}.${leftOut(before)}`);
            onChanged(path, to);
            onClose();
        }
    }
    const verb = isMove ? 'Move' : 'Copy';
    const isReady = lastingOf(size.data) > 0 && to.startsWith('/') && to !== path;
    return h(Dialog, {title: `${verb} ${path}`, submit: verb, canStop: !isMove, isReady, action, onSubmit: copy, onClose},
        h(Field, {
            label: 'New path', value: to, onChange: setTo,
            hint: isMove ? 'Its parent must exist. All znodes move in one step. Clients see deletes and creates.' : 'Its parent must exist.',
        }),
        h(Notice, 'The new znodes start again with version 0 and with their sequence numbers, so do not use this for a queue or a lock. ',
            'A quota or a guard of the old path does not follow.'),
        isMove && size.data?.ephemerals > 0
            ? h(Notice, {level: 'warning'}, `The move will be refused, because it includes ${plural(size.data.ephemerals, 'ephemeral znode')}.`)
            : h(LastingSize, {answer: size, verb: isMove ? 'moves' : 'copies'}),
        h(Progress, {done, total: lastingOf(size.data), text: `${action.isBusy ? '' : 'Stopped. '}${count(done)} copied.`}));
}

export function AclDialog({znode: {path, acl, stat}, onChanged, onClose}) {
    const [text, setText] = useState(acl.join('\n'));
    const [isRecursive, setRecursive] = useState(false);
    const size = useAnswer(isRecursive ? treePath(path) : null, {op: 'count'});
    const [done, setDone] = useState(0);
    const action = useAction();
    const wanted = text.split('\n').map(line => line.trim()).filter(Boolean).join('\n');
    async function change(isWanted) {
        let changed = 0;
        let hidden = 0;
        const isComplete = await inPieces(
            after => post(treePath(path), {op: 'acl', acl: wanted, ...(isRecursive ? {recursive: true, after} : {version: stat.aversion})}),
            piece => {
                hidden += piece.hidden;
                setDone(changed += piece.changed ?? 1);
            },
            isWanted).finally(() => onChanged(path, path));
        refuseHidden({hidden}, 'only the others have the new ACL');
        if (isComplete) {
            announce(`Changed the ACL of ${plural(changed, 'znode')}.`);
            onClose();
        }
    }
    const isHidden = hasHiddenHash(wanted.split('\n'));
    const isReady = wanted !== '' && !isHidden && (!isRecursive || Boolean(size.data));
    return h(Dialog, {title: `ACL of ${path}`, submit: 'Change', canStop: isRecursive, isReady, action, onSubmit: change, onClose},
        h(Field, {
            label: 'ACL', tag: 'textarea', rows: 4, value: text, onChange: setText,
            hint: 'One entry per line, such as world:anyone:r or digest:ann:HASH:cdrwa. The letters are create, delete, read, write and admin.',
        }),
        action.error?.code === 'bad_version' && h(Notice, {level: 'warning'}, 'Another client has changed the ACL. This is the difference from its list:'),
        h(Difference, {from: encode(acl.join('\n')), to: encode(wanted)}),
        isHidden && h(HiddenHashes),
        !/:[cdrw]*a[cdrw]*$/m.test(wanted) && h(Notice, {level: 'warning'}, 'No entry has the admin permission. Only the super user can change this list again.'),
        h(Check, {label: 'Apply recursively', checked: isRecursive, onChange: setRecursive}),
        isRecursive && h(Size, {answer: size, verb: 'changes'}),
        h(Progress, {done, total: size.data?.znodes, text: `${action.isBusy ? '' : 'Stopped. '}${count(done)} changed.`}));
}

/** The marks are those of synod export. With them, synod import refuses a file that has lost its end. */
const exportLines = znodes => znodes.map((znode, index) => `${JSON.stringify({
    ...znode,
    ...(index === 0 && {hasEndMark: true}),
    ...(index === znodes.length - 1 && {hasKinds: true, endMark: znodes.length}),
})}\n`);

export function ExportDialog({znode: {path}, onClose}) {
    const size = useSize(path);
    const [done, setDone] = useState(0);
    const action = useAction();
    const [isFuzzy, setFuzzy] = useState(false);
    async function save(isWanted) {
        for (let attempt = 0; attempt < EXPORT_ATTEMPTS; attempt++) {
            const znodes = [];
            const onPiece = piece => {
                refuseHidden(piece, 'the export would be incomplete');
                piece.znodes.forEach(znode => znodes.push(znode));
                setDone(znodes.length);
            };
            const before = isFuzzy || await fingerprintOf(path);
            if (!await inPieces(after => get(treePath(path), {op: 'export', after}), onPiece, isWanted)) {
                return;
            }
            if (isFuzzy || await fingerprintOf(path) === before) {
                download(`${path === '/' ? 'root' : nameOf(path)}.jsonl`, exportLines(znodes));
                announce(`Exported ${plural(znodes.length, 'znode')}.${leftOut(size.data)}`);
                onClose();
                return;
            }
        }
        throw new Error(`${path} has changed during each attempt. Use synod export, which copes with more writes, take a backup, or accept a fuzzy export.`);
    }
    return h(Dialog, {title: `Export ${path}`, submit: 'Download', isReady: lastingOf(size.data) > 0, canStop: true, action, onSubmit: save, onClose},
        h(LastingSize, {answer: size, verb: 'exports'}),
        h('p.muted', 'The file has one line of JSON for each znode. ',
            /^\/(zookeeper|synod\/fences)\//.test(`${path}/`) ? 'These znodes belong to the servers, so synod import refuses them.' : 'synod import reads it.',
            path === '/' && ' It leaves out /zookeeper and /synod, with the quotas and guards.'),
        h(Check, {label: 'Fuzzy: accept concurrent writes, and mix different moments', checked: isFuzzy, onChange: setFuzzy}),
        h(Progress, {done, total: lastingOf(size.data), text: `${count(done)} read.`}));
}
