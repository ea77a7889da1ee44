// Dialogs that create znodes: a child, and the znodes of a quota.
import {h, useState} from '../core/view.js';
import {call, post, treePath} from '../core/api.js';
import {childOf, lineage} from '../core/format.js';
import {useAction, useAnswer} from '../core/requests.js';
import {announce, Dialog} from '../ui/dialog.js';
import {Check, Field, Notice} from '../ui/parts.js';
import {encode} from './value.js';

const QUOTAS = '/zookeeper/quota';

export function CreateDialog({znode: {path}, onChanged, onClose}) {
    const [name, setName] = useState('');
    const [text, setText] = useState('');
    const [isSequential, setSequential] = useState(false);
    const action = useAction();
    async function create() {
        const created = await post(treePath(childOf(path, name)), {sequential: isSequential || null}, encode(text));
        announce(`Created ${created.path}.`);
        onChanged(created.path, created.path);
        onClose();
    }
    return h(Dialog, {title: `New child of ${path}`, submit: 'Create', isReady: name !== '', action, onSubmit: create, onClose},
        h(Field, {label: 'Name', value: name, onChange: setName, hint: 'The znode is persistent, and gets the ACL of its parent.'}),
        h(Field, {label: 'Value', tag: 'textarea', rows: 5, value: text, onChange: setText}),
        h(Check, {label: 'Append a sequence number to the name', checked: isSequential, onChange: setSequential}));
}

/** As in ZooKeeper, a quota is two znodes below /zookeeper/quota. */
export function QuotaDialog({znode: {path, quota}, onChanged, onClose}) {
    const hasOwn = quota?.path === path;
    const [limits, setLimits] = useState(hasOwn ? quota.limits : 'count=1000,bytes=-1');
    const action = useAction();
    const folder = QUOTAS + path;
    const ensure = (each, text) => post(treePath(each), {}, encode(text)).catch(error => error.code === 'node_exists' || Promise.reject(error));
    async function write() {
        if (limits === '') {
            await call('DELETE', treePath(`${folder}/zookeeper_limits`), {query: {version: -1}});
            await call('DELETE', treePath(`${folder}/zookeeper_stats`), {query: {version: -1}});
        } else if (hasOwn) {
            await call('PUT', treePath(`${folder}/zookeeper_limits`), {query: {version: -1}, body: encode(limits)});
        } else {
            for (const each of lineage(folder).slice(lineage(QUOTAS).length)) {
                await ensure(each, '');
            }
            await post(treePath(`${folder}/zookeeper_limits`), {}, encode(limits));
            await ensure(`${folder}/zookeeper_stats`, 'count=0,bytes=0');
        }
    }
    async function change() {
        await write().finally(() => onChanged(folder, path));
        announce(limits === '' ? `${path} has no quota any more.` : `Set the quota of ${path}.`);
        onClose();
    }
    const isEnforced = useAnswer('api/v1/settings').data?.settings.some(({key, value}) => key === 'enforceQuota' && String(value) === 'true');
    const isReady = limits === '' ? hasOwn : /^count=-?\d+,bytes=-?\d+(=?(;(byte|count)HardLimit=-?\d+)+)?$/.test(limits);
    return h(Dialog, {title: `Quota of ${path}`, submit: limits === '' ? 'Remove the quota' : 'Set the quota', isReady, action, onSubmit: change, onClose},
        h(Field, {
            label: 'Limits', value: limits, onChange: text => setLimits(text.trim()),
            hint: 'count=N,bytes=N only warns; -1 is no limit. With enforceQuota, count=-1,bytes=-1=;countHardLimit=N refuses writes. An empty field removes the quota.',
        }),
        /HardLimit=\d/.test(limits) && isEnforced === false && h(Notice, {level: 'warning'},
            'This server has enforceQuota=false, so the hard limit refuses no write.'));
}
