// The changes of a znode or a subtree, and the ways to take them back.
import {h, useEffect, useMemo, useState} from '../core/view.js';
import {call, historyPath, post, restorePath, treePath, undoPath} from '../core/api.js';
import {bytes, count, isWithin, isWritable, parseAge, plural} from '../core/format.js';
import {useAction, useAnswer} from '../core/requests.js';
import {useRole} from '../core/roles.js';
import {go, href, useRepeats} from '../core/route.js';
import {Difference} from '../data/difference.js';
import {hasHiddenHash, HiddenHashes} from '../data/hidden-hashes.js';
import {bytesOf} from '../data/value.js';
import {announce, Dialog} from '../ui/dialog.js';
import {Badge, Card, Check, Empty, Failure, Field, Loaded, Notice, PathLink, Reload, SessionLink, Time} from '../ui/parts.js';

const PAGE_ROWS = 30;
const VERBS = {create: 'created', set: 'changed', acl: 'ACL changed', delete: 'deleted'};
const CAUSES = {
    session_closed: 'the end of', session_expired: 'the expiry of', lifetime: 'its lifetime as a container or TTL znode',
    mirror: 'a mirror', members: 'a membership change', lock: 'the lock service',
};

const Behind = () => h(Notice, {level: 'warning'},
    'This server is not serving clients, so its history may lack the latest changes. Open the console of another server.');

const AGE_EXAMPLES = '10, 90s or 2h';

const isRestorable = path => !['/', '/synod'].includes(path) && !isWithin('/zookeeper', path) && isWritable(path);

const aclBytes = state => new TextEncoder().encode(state.acl.join('\n'));

/** Reads the znode first, so that the person sees what the old value replaces. */
function PutBackDialog({change: {path, before, op}, onDone, onClose}) {
    const answer = useAnswer(treePath(path));
    const action = useAction();
    const isGone = answer.error?.code === 'no_node';
    const current = answer.data;
    const isAcl = op === 'acl' && current;
    const isHidden = Boolean(isAcl || isGone) && hasHiddenHash(before.acl);
    const body = bytesOf(before.value);
    function write() {
        const none = body == null || null;
        if (isAcl) {
            return post(treePath(path), {op: 'acl', acl: before.acl.join('\n'), version: current.stat.aversion});
        }
        // With a duplicate entry, an open ACL stays open in a subtree that inherits ACLs.
        const acl = before.acl.length === 1 ? [...before.acl, ...before.acl] : before.acl;
        return current
            ? call('PUT', treePath(path), {query: {version: current.stat.version, null: none}, body})
            : post(treePath(path), {acl: acl.join('\n'), null: none}, body);
    }
    async function putBack() {
        await write().catch(error => {
            // After a conflict, the difference and the version must be those of the present znode.
            answer.reload();
            throw error;
        });
        announce(`${path} has its old ${isAcl ? 'ACL' : 'value'} again.`);
        onDone();
        onClose();
    }
    const isReady = Boolean(isGone || current) && !isHidden;
    return h(Dialog, {title: `Revert ${path}`, submit: 'Revert', isReady, action, onSubmit: putBack, onClose},
        isGone && h('p', 'The znode does not exist. This creates it as a persistent znode, with its old value and ACL. Its parent must exist.'),
        isHidden && h(HiddenHashes),
        !isGone && h(Failure, {error: answer.error}),
        isAcl ? h(Difference, {from: aclBytes(current), to: aclBytes(before)})
            : (isGone || current) && h(Difference, {from: current && bytesOf(current.value), to: body}));
}

const SLOW_MILLIS = 600_000;
const slowly = (method, url, query) => call(method, url, {query, signal: AbortSignal.timeout(SLOW_MILLIS)});

/** Returns the plan of the first server whose history reaches the changes. */
async function findPlan(url, query) {
    try {
        return await slowly('GET', url, query);
    } catch (error) {
        for (const member of ['too_early', 'no_change'].includes(error.code) ? error.others : []) {
            // If no other server has a plan either, the first refusal tells the reason.
            const plan = await slowly('GET', url, {...query, member}).catch(() => null);
            if (plan) {
                return {...plan, member};
            }
        }
        throw error;
    }
}

/** The server does the work, so the button Stop must tell it. The running request then ends with the number of its changes. */
function cancelling(action, path, plan) {
    const stop = () => plan && post(restorePath(path), {cancel: true, member: plan.member})
        .catch(error => announce(`Nothing was stopped. ${error.message}`));
    return {...action, stop};
}

const Steps = ({plan}) => plan.total > 0 && h('pre.value', {tabIndex: 0, role: 'group', 'aria-label': 'Changes'},
    plan.changes.map(step => `${step.op} ${step.path}`).join('\n'), plan.total > plan.changes.length && '\n…');

const Conflicts = ({plan: {totalConflicts, conflicts}}) => totalConflicts > 0 && [
    h(Notice, {level: 'warning'}, `${plural(totalConflicts, 'conflict')}. These znodes stay as they are.`),
    h('pre.value', {tabIndex: 0, role: 'group', 'aria-label': 'Conflicts'},
        conflicts.map(({path, reason}) => `${path}: ${reason}`).join('\n'), totalConflicts > conflicts.length && '\n…'),
];

const shareOf = action => `only ${count(action.selected)} of the ${count(action.count)} changes of one action in ${action.within}`;

const outcomeOf = ({total, totalConflicts, partialActions = []}) => total === 0 ? 'Nothing was undone.'
    : `${totalConflicts + partialActions.length > 0 ? 'Partly undone' : 'Undone'} with ${plural(total, 'change')}.`
        + partialActions.map(action => ` That was ${shareOf(action)}.`).join('');

const PartialActions = ({plan: {partialActions = []}, onChoose}) => partialActions.map(action => h(Notice, {level: 'warning'},
    h('p', `This undoes ${shareOf(action)}.`),
    h('button.small', {type: 'button', onClick: () => onChoose({path: action.within, changes: {first: action.first, last: action.last}})},
        'Preview the whole action')));

const MissingMemory = ({plan: {addedBytes, missingBytes}}) => missingBytes > 0 && h(Notice, {level: 'warning'},
    `This will be refused at the memory limit: it adds about ${bytes(addedBytes)}, which is ${bytes(missingBytes)} more than is free. Delete other data or raise -Xmx first.`);

const Caveats = ({plan: {authors, changedAcls, totalSkipped}}) => [
    authors.map(({identities, address}) => h('p', `Made by ${[...identities, address].filter(Boolean).join(', ') || 'an unknown client'}.`)),
    changedAcls.map(path => h(Notice, {key: path, level: 'warning'}, `Znodes come back below ${path}, whose ACL has changed and may no longer protect them.`)),
    totalSkipped > 0 && h('p', `${plural(totalSkipped, 'other change')} in this range will stay. To include other clients, use synod undo with --author or --all-authors.`),
];

/** Takes back the changes of one entry, or with a session all of its changes in the last minutes. It shows them first. */
function UndoDialog({path, changes, session, onChoose, onDone, onClose}) {
    const [age, setAge] = useState('10');
    const [plan, setPlan] = useState(null);
    const [result, setResult] = useState(null);
    const [split, setSplit] = useState(null);
    const action = useAction();
    async function submit() {
        if (!plan) {
            setPlan(await findPlan(undoPath(path), {split, ...session ? {session, since: Date.now() - parseAge(age)} : changes}));
            return;
        }
        // The zxids of the preview keep later changes of the same author out.
        const query = {...changes, session, split, first: plan.first, last: plan.last, member: plan.member};
        const done = await slowly('POST', undoPath(path), query).catch(error => {
            setPlan(null);
            throw error;
        }).finally(onDone);
        announce(outcomeOf(done));
        return done.totalConflicts > 0 ? setResult(done) : onClose();
    }
    useEffect(() => {
        if (!session) {
            action.run(submit);
        }
    }, []);
    const title = session ? `Undo the changes of session ${session} in ${path}` : `Undo in ${path}`;
    if (result) {
        return h(Dialog, {title, onClose}, h('p', {role: 'status'}, outcomeOf(result)), h(Conflicts, {plan: result}));
    }
    const change = set => value => {
        if (!action.isBusy) {
            set(value);
            setPlan(null);
        }
    };
    return h(Dialog, {
        title, submit: plan ? 'Undo' : 'Preview', isDangerous: Boolean(plan), isReady: plan ? plan.total > 0 : parseAge(age) != null,
        canStop: Boolean(plan), action: cancelling(action, path, plan), onSubmit: submit, onClose,
    },
    session && h(Field, {label: 'In the last minutes', hint: `For example ${AGE_EXAMPLES}.`, value: age, onChange: change(setAge)}),
    (split || (plan?.multis > 0 && plan.totalConflicts > 0)) && [
        h('p', 'A multi is undone whole or not at all. Allow the following if its changes are independent, as in a deleteall.'),
        h(Check, {label: 'Allow a multi to be partly undone', checked: Boolean(split), onChange: change(isOn => setSplit(isOn || null))}),
    ],
    plan && [
        h('p', {role: 'status'}, `${plural(plan.total, 'change')} to take back the zxids ${plan.first} to ${plan.last}. The changes of others stay.`),
        plan.isBehind && h(Behind),
        !action.isBusy && h(PartialActions, {plan, onChoose}),
        h(Steps, {plan}),
        h(Conflicts, {plan}),
        h(Caveats, {plan}),
        h(MissingMemory, {plan}),
    ]);
}

/**
 * Shows the difference first. It then restores the zxid of that preview, because a time ago moves on. The server stops at changes that
 * the preview has not seen.
 */
function RestoreDialog({path, onDone, onClose}) {
    const [moment, setMoment] = useState('10');
    const [plan, setPlan] = useState(null);
    const action = useAction();
    const text = moment.trim();
    const isZxid = /^0x[0-9a-f]+$/.test(text);
    async function submit() {
        if (!plan) {
            setPlan(await findPlan(restorePath(path), {at: isZxid ? `0x${(BigInt(text) - 1n).toString(16)}` : Date.now() - parseAge(text)}));
            return;
        }
        const done = await slowly('POST', restorePath(path), {at: plan.zxid, seen: plan.seen, member: plan.member}).catch(error => {
            // The next click must show what is left to do.
            setPlan(null);
            throw error;
        }).finally(onDone);
        announce(`Restored ${path} with ${plural(done.total, 'change')}.`);
        onClose();
    }
    const isReady = plan ? plan.total > 0 : isZxid || parseAge(text) != null;
    const change = value => {
        if (!action.isBusy) {
            setMoment(value);
            setPlan(null);
        }
    };
    const running = {canStop: Boolean(plan), action: cancelling(action, path, plan), onSubmit: submit};
    return h(Dialog, {title: `Restore ${path}`, submit: plan ? 'Restore' : 'Preview', isDangerous: Boolean(plan), isReady, ...running, onClose},
        h(Field, {label: 'Minutes ago, or the zxid of the first change to undo', hint: `For example ${AGE_EXAMPLES}, or 0x1a.`, value: moment, onChange: change}),
        plan && h('p', {role: 'status'}, `${plural(plan.total, 'change')} to reach the state at zxid ${plan.zxid}.`,
            plan.counts.delete > 0 && ` This deletes ${plural(plan.counts.delete, 'newer znode')}.`),
        plan?.isBehind && h(Behind),
        plan?.splits && h(Notice, {level: 'warning'},
            h('p', `This is inside an action of one client, so ${plural(plan.splits.count, 'change')} of it will stay.`),
            h('button.small', {type: 'button', onClick: () => change(plan.splits.zxid)}, 'Include the whole action')),
        plan?.deletesRoot && h(Notice, {level: 'warning'}, `${path} did not exist then, so the restore deletes it.`),
        plan && h(MissingMemory, {plan}),
        plan && h(Steps, {plan}),
        plan?.kept.map(kept => h(Notice, {key: kept.path, level: 'warning'}, `${kept.path} stays: ${kept.reason}.`)));
}

function Change({change, onPutBack, onUndo, onUndoSession}) {
    const {isOperator, isAdmin} = useRole();
    const {op, before, after, session, address, identities, cause, group, multiSize} = change;
    const sides = op === 'acl' ? [aclBytes(before), aclBytes(after)] : [before && bytesOf(before.value), after && bytesOf(after.value)];
    const others = identities.filter(identity => !identity.startsWith('ip:'));
    const restored = identities.some(identity => identity.startsWith('restore:undo-')) ? 'undone' : 'restored';
    const changes = {first: change.zxid, last: group?.lastZxid ?? change.zxid, op: group?.isRestore || multiSize ? null : op};
    const kind = multiSize ? `multi, ${plural(multiSize, 'change')}` : VERBS[op] ?? op;
    return h('li.change',
        h('div.tools', h(Time, {at: change.timeMillis}), h(Badge, {level: op === 'delete' ? 'warning' : null}, group?.isRestore ? restored : kind),
            group && h('span', `${plural(group.count, group.isRestore || multiSize ? 'change' : 'znode')} in`), h(PathLink, {path: group?.within ?? change.path})),
        h('p.muted', 'By ', cause !== 'request' && `${CAUSES[cause] ?? cause} `,
            others.length > 0 && [h('b', others.join(', ')), session && ' in '],
            session && ['session ', h(SessionLink, {id: session})],
            cause === 'request' && !session && others.length === 0 && 'a caller without a session',
            address && ` from ${address}`, `, zxid ${change.zxid}`),
        !group && h(Difference, {from: sides[0], to: sides[1], maxRows: 12}),
        h('div.tools',
            isAdmin && cause === 'request' && h('button.small', {onClick: () => onUndo({path: multiSize ? '/' : group?.within ?? change.path, changes})}, 'Undo'),
            isAdmin && cause === 'request' && session && h('button.small', {onClick: () => onUndoSession(session)}, 'Undo its session'),
            isOperator && isWritable(change.path) && !group && !multiSize && before && h('button.small', {onClick: () => onPutBack(change)}, 'Revert this znode')));
}

export function HistoryPage({query: given}) {
    const {path = '/', subtree = given.path ? null : 'true', each, op, by, whole, minutes, before} = given;
    const {isOperator} = useRole();
    const [form, setForm] = useState({});
    useEffect(() => setForm({path, subtree: Boolean(subtree), each: Boolean(each), op: op ?? '', by: by ?? '', whole: Boolean(whole), minutes: minutes ?? ''}),
        [path, subtree, each, op, by, whole, minutes]);
    const [chosen, setChosen] = useState(null);
    const [restored, setRestored] = useState(null);
    const [undone, setUndone] = useState(null);
    const actions = {onPutBack: setChosen, onUndo: setUndone, onUndoSession: session => setUndone({path, session})};
    const age = minutes ? parseAge(minutes) : 0;
    const until = useMemo(() => age > 0 ? Date.now() - age : null, [age, useRepeats()]);
    const problem = !path.startsWith('/') ? 'Enter a path that starts with a slash. It may belong to a deleted znode.'
        : age == null && `“${minutes}” is not an age. Enter one such as ${AGE_EXAMPLES}.`;
    const isValid = !problem;
    const who = whole && by ? {author: by} : {by};
    const answer = useAnswer(isValid ? historyPath(path) : null, {subtree, group: each ? null : true, op, ...who, until, before, limit: PAGE_ROWS});
    const submit = event => {
        event.preventDefault();
        go('history', Object.fromEntries(Object.entries(form).map(([name, value]) => [name, value || null])));
    };
    const set = name => value => setForm({...form, [name]: value});
    return [
        h('form.card.inline', {onSubmit: submit},
            h(Field, {label: 'Path', value: form.path, onChange: set('path')}),
            h(Field, {label: 'Kind of change', tag: 'select', value: form.op, onChange: set('op')},
                [['', 'any'], ...Object.entries(VERBS)].map(([value, text]) => h('option', {value}, text))),
            h(Field, {label: 'User, address or session', value: form.by, onChange: set('by')}),
            h(Field, {label: 'At least minutes ago', placeholder: AGE_EXAMPLES, value: form.minutes, onChange: set('minutes')}),
            h(Check, {label: 'Only this exact user or address', checked: form.whole, onChange: set('whole')}),
            h(Check, {label: 'Include descendants', checked: form.subtree, onChange: set('subtree')}),
            h(Check, {label: 'An entry for each znode', checked: form.each, onChange: set('each')}),
            h('button.primary', 'Show the history'),
            isOperator && isValid && isRestorable(path) && h('button', {type: 'button', onClick: () => setRestored({path})}, 'Restore the subtree')),
        problem && h(Notice, problem),
        isValid && h(Card, {title: answer.data ? plural(answer.data.changes.length, 'change') : 'Changes', tools: h(Reload, {answer})},
            h(Loaded, {answer}, ({changes, sinceMillis, limitedBy, isGap, isBehind, reason, next}) => [
                isBehind && h(Behind),
                changes.length
                    ? h('ol.changes', changes.map((change, i) => h(Change, {key: `${change.zxid} ${change.path} ${i}`, change, ...actions})))
                    : h(Empty, limitedBy === 'off' ? `There is no history, because ${reason}.` : 'No matching changes that you may read.'),
                limitedBy !== 'off' && h('div.tools',
                    next && h('a.button', {href: href('history', {path, subtree, each, op, by, whole, minutes, before: next})}, 'Older changes'),
                    h(isGap ? 'b' : 'span.muted', 'The history reaches back to ', h(Time, {at: sinceMillis}), limitedBy === 'start' ? '.' : `; ${reason}.`)),
            ])),
        restored && h(RestoreDialog, {...restored, onDone: answer.reload, onClose: () => setRestored(null)}),
        undone && h(UndoDialog, {key: JSON.stringify(undone), ...undone, onChoose: setUndone, onDone: answer.reload, onClose: () => setUndone(null)}),
        chosen && h(PutBackDialog, {change: chosen, onDone: answer.reload, onClose: () => setChosen(null)}),
    ];
}
