// The settings of all servers side by side, and the findings of the doctor.
import {h, useEffect, useState} from '../core/view.js';
import {get} from '../core/api.js';
import {clock, NONE, sentence} from '../core/format.js';
import {live} from '../core/live.js';
import {useAnswer} from '../core/requests.js';
import {adjust} from '../core/route.js';
import {Badge, Card, Choice, Filter, Loaded, Notice, Reload, Table} from '../ui/parts.js';

const FIXES = {set: 'Set in zoo.cfg', remove: 'Remove from zoo.cfg', run: 'Run'};

/** Keys that usually have another value on each server. */
const OWN_KEYS = /(Port|Address|Dir|\.port|\.dir|\.file|\.location|\.tokens|^serverId|^myid|^dynamicConfigFile)$/;

function Doctor() {
    const answer = useAnswer('doctor');
    return h(Card, {title: 'Doctor', tools: h(Reload, {answer})}, h(Loaded, {answer}, ({findings, checked}) => [
        findings.length === 0 && h(Notice, {level: 'ok'}, 'No findings.'),
        findings.map(finding => h(Notice, {level: finding.severity === 'error' ? 'critical' : 'warning'},
            h('strong', finding.problem), ` ${finding.reason} ${finding.advice}`,
            finding.fix.map(fix => h('p', `${FIXES[fix.action] ?? fix.action}: `, h('code', fix.text))))),
        h('p.muted', `Checked: ${checked.join(', ')}. synod doctor also tests the disk.`),
    ]));
}

/** Returns {id, settings, warnings} or {id, error} for each server that has answered or failed so far. */
function useSettings(own, ids) {
    const [byId, setById] = useState({});
    useEffect(() => {
        for (const id of ids) {
            get('api/v1/settings', {member: id === own ? null : id})
                .catch(error => ({error}))
                .then(answer => setById(last => ({...last, [id]: {...answer, id, at: Date.now()}})));
        }
    }, [ids.join()]);
    return ids.map(id => byId[id]).filter(Boolean);
}

function compare(servers) {
    const keys = [...new Set(servers.flatMap(server => server.settings.map(setting => setting.key)))];
    return keys.sort().map(key => {
        const found = servers.map(server => server.settings.find(setting => setting.key === key));
        const values = found.map(setting => setting?.value);
        return {key, values, isChanged: found.some(setting => setting?.changed), differs: new Set(values).size > 1};
    });
}

export function SettingsPage({query: {only = '', match = ''}}) {
    const own = live.use(state => state.own);
    const ids = live.use(state => state.now?.ensemble.ids.join()).split(',').filter(Boolean).map(Number);
    const wanted = ids.length ? ids : [own];
    const all = useSettings(own, wanted);
    const servers = all.filter(server => !server.error);
    const rows = compare(servers).filter(row => row.key.toLowerCase().includes(match.toLowerCase())
        && (only === 'different' ? row.differs : only === 'all' || match !== '' || row.isChanged || row.differs));
    const values = row => row.differs
        ? h('ul.plain', row.values.map((value, i) => h('li', h('span.muted', `Server ${servers[i].id}: `), h('span.mono', value ?? NONE))))
        : h('span.mono', row.values[0]);
    const remark = row => row.differs && !OWN_KEYS.test(row.key) ? h(Badge, {level: 'warning'}, 'differs')
        : row.differs ? h(Badge, 'per server') : only === 'all' && row.isChanged && h(Badge, 'changed');
    const warnings = [...new Set(servers.flatMap(server => server.warnings))];
    const options = [['', 'Changed'], ['different', 'Different'], ['all', 'All']];
    return [
        h(Doctor),
        h(Card, {title: 'Effective settings', tools: all[0] && h('span.muted', `Read at ${clock(all[0].at)}`)},
            h('div.tools',
                h(Choice, {label: 'Settings to show', options, value: only, onChange: value => adjust({only: value})}),
                h(Filter, {label: 'Search all settings', value: match, onChange: text => adjust({match: text})})),
            all.filter(server => server.error).map(({id, error}) => h(Notice, {level: 'warning'}, `The settings of server ${id} are missing. ${error.message}`)),
            warnings.map(warning => h(Notice, {level: 'warning'}, sentence(warning), ' Server: ',
                servers.filter(server => server.warnings.includes(warning)).map(server => server.id).join(', '))),
            all.length < wanted.length && h('p.empty', {'data-loading': true}, 'Loading…'),
            servers.length > 0 && h(Table, {
                rows,
                keyOf: row => row.key,
                empty: 'No such setting.',
                columns: [['Key', row => [h('span.mono', row.key), ' ', remark(row)], 'main'], ['Value', values, 'main']],
            }),
            h('p.muted', 'The server never sends secrets.')),
    ];
}
