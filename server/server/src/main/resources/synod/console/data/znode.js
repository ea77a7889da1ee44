// One znode: its value, its Stat in words, its access list, and the actions on it.
import {h, useMemo, useState} from '../core/view.js';
import {treePath} from '../core/api.js';
import {count, decodedName, isWithin, isWritable, lineage, millis, nameOf, plural} from '../core/format.js';
import {useKeys} from '../core/keys.js';
import {useAnswer} from '../core/requests.js';
import {useRole} from '../core/roles.js';
import {go, href} from '../core/route.js';
import {Badge, Card, download, Facts, Failure, Notice, PathLink, Reload, SessionLink, Time} from '../ui/parts.js';
import {refresh} from './branches.js';
import {CreateDialog, QuotaDialog} from './create-dialogs.js';
import {Editor, hasDraft} from './editor.js';
import {AclDialog, CopyDialog, DeleteDialog, ExportDialog} from './subtree-dialogs.js';
import {bytesOf} from './value.js';
import {Viewer} from './viewer.js';

const PERMISSIONS = {r: 'read', w: 'write', c: 'create', d: 'delete', a: 'admin'};
const permissions = letters => Object.keys(PERMISSIONS).filter(letter => letters.includes(letter)).map(letter => PERMISSIONS[letter]).join(', ') || 'nothing';
const times = number => number === 0 ? 'never' : number === 1 ? 'once' : `${count(number)} times`;

const Crumbs = ({path}) => h('h2.crumbs.mono', lineage(path).map((each, i) => [
    i > 1 && '/',
    each === path ? nameOf(each) : h('a', {href: href('data', {path: each}), 'aria-label': i === 0 ? 'Root' : undefined}, nameOf(each)),
]));

/** Shows a URL-encoded name as text, with one line for each parameter. The heading has the real name. */
function DecodedName({path}) {
    const decoded = decodedName(nameOf(path));
    return decoded != null && h(Card, {title: 'Decoded name'},
        h('pre.value', {tabIndex: 0, role: 'group', 'aria-label': 'Decoded name'}, decoded.replace(/[?&]/g, '\n$&')));
}

function Details({znode: {path, stat, kind, ttlMillis, descendants, quota, acl, may}, mayWrite, open}) {
    const zxid = value => h('p.muted', `zxid ${value}`);
    const mayHaveQuota = path !== '/' && !isWithin('/zookeeper', path) && (!quota || quota.path === path);
    return h('div.columns.narrow',
        h(Card, {title: 'Details', tools: mayWrite && mayHaveQuota && h('button.small', {onClick: () => open(QuotaDialog)}, 'Quota')}, h(Facts, {
            rows: [
                ['Created', [h(Time, {at: stat.ctime}), zxid(stat.czxid)]],
                ['Changed', stat.version === 0 ? 'Never (version 0)' : [h(Time, {at: stat.mtime}), `, version ${stat.version}`, zxid(stat.mzxid)]],
                ['Children', [count(stat.numChildren), descendants > stat.numChildren && `, ${plural(descendants, 'znode')} in the subtree`,
                    stat.cversion > 0 && h('span.muted', ` (list changed ${times(stat.cversion)})`)]],
                stat.ephemeralOwner && kind === 'ephemeral' && ['Ephemeral owner', h(SessionLink, {id: stat.ephemeralOwner})],
                kind === 'container' && ['Ends', 'After its last child is deleted'],
                ttlMillis && ['Ends', `After ${millis(ttlMillis)} without a change and without children`],
                quota && ['Quota', [h('code', quota.limits), quota.path !== path && [' of ', h(PathLink, quota)]]],
                quota && ['Usage', h('code', quota.usage)],
            ],
        })),
        h(Card, {title: 'ACL', tools: mayWrite && h('button.small', {onClick: () => open(AclDialog)}, 'Edit ACL')}, h(Facts, {
            rows: [
                ...acl.map(entry => [h('span.mono', entry.slice(0, entry.lastIndexOf(':'))), permissions(entry.slice(entry.lastIndexOf(':') + 1))]),
                ['You', permissions(may)],
                ['ACL changed', times(stat.aversion)],
            ],
        })));
}

export function Znode({path}) {
    const answer = useAnswer(treePath(path));
    const znode = answer.data;
    const bytes = useMemo(() => znode && bytesOf(znode.value), [znode]);
    const [isEditing, setEditing] = useState(() => hasDraft(path));
    const [dialog, setDialog] = useState(null);
    const open = (view, options) => setDialog({view, options, znode});
    const {isOperator} = useRole();
    const mayWrite = isOperator && isWritable(path);
    const isRoot = path === '/';
    const reload = () => {
        answer.reload();
        refresh(path);
    };
    const onChanged = (changed, next) => {
        refresh(changed);
        return next === path ? answer.reload() : go('data', {path: next});
    };
    const onEdited = () => {
        setEditing(false);
        answer.reload();
        document.querySelector('[role=tree]').focus({preventScroll: true});
    };
    useKeys(!znode || isEditing ? [] : [
        mayWrite && {keys: 'e', text: 'Edit the value', run: () => setEditing(true)},
        mayWrite && {keys: 'n', text: 'Create a child', run: () => open(CreateDialog)},
        mayWrite && !isRoot && {keys: 'x', text: 'Delete the znode', run: () => open(DeleteDialog)},
        {keys: 'r', text: 'Reload the znode', run: reload},
    ]);
    const history = h('a.button', {href: href('history', {path, subtree: true})}, 'History');
    return h('div.stack.znode',
        h('section.card',
            h('div.card-head', h('div.tools', h(Crumbs, {path}), znode && h(Badge, znode.kind)), h(Reload, {answer: {...answer, reload}})),
            h(Failure, {error: answer.error}),
            znode?.isStale && h(Notice, {level: 'warning'}, 'This server is cut off from a quorum, so this value may be outdated.',
                znode.ageMillis !== null && ` It was current ${millis(znode.ageMillis)} ago.`),
            !znode && (answer.error ? h('div.tools', history) : h('p.empty', {'data-loading': true}, 'Loading…')),
            znode && (isEditing ? h(Editor, {znode, onEnd: onEdited}) : [
                h('div.tools.actions',
                    mayWrite && h('button.primary', {onClick: () => setEditing(true)}, 'Edit'),
                    mayWrite && h('button', {onClick: () => open(CreateDialog)}, 'New child'),
                    history,
                    isOperator && !isRoot && h('button', {onClick: () => open(CopyDialog)}, 'Copy'),
                    mayWrite && !isRoot && h('button', {onClick: () => open(CopyDialog, {isMove: true})}, 'Move'),
                    h('button', {onClick: () => open(ExportDialog)}, 'Export'),
                    bytes?.length > 0 && h('button', {onClick: () => download(isRoot ? 'root' : nameOf(path), [bytes])}, 'Download'),
                    mayWrite && !isRoot && h('button.risky', {onClick: () => open(DeleteDialog)}, 'Delete')),
                h(Viewer, {bytes}),
            ])),
        znode && h(DecodedName, {path}),
        znode && h(Details, {znode, mayWrite, open}),
        // After a conflict, the dialog continues with the present znode.
        dialog && h(dialog.view, {...dialog.options, znode: znode ?? dialog.znode, onChanged, onClose: () => setDialog(null)}));
}
