// Sums the busiest clients and paths of all servers.
import {getFromHeard, missingOf} from './others.js';

const ROWS = 20;

/** A name can lead in the sum without leading on any server, so each server sends more rows than the page shows. */
const ROWS_OF_A_SERVER = 200;

const RATES = ['ops', 'writes', 'bytes', 'events'];

/** Returns the fields of /api/v1/top for the whole ensemble, and a text for each server that is missing in them. */
export async function getTop(path, query) {
    const all = await getFromHeard(path, {...query, limit: ROWS_OF_A_SERVER});
    const tops = all.map(({answer}) => answer).filter(Boolean);
    const amountOf = rates => rates[query.order] + (query.by === 'watches' && query.order === 'ops' ? rates.events : 0);
    const sumOf = valueOf => tops.reduce((sum, top) => sum + valueOf(top), 0);
    const total = sumOf(top => amountOf(top.total));
    const weightOf = top => total > 0 ? amountOf(top.total) / total : 0;
    const rows = new Map();
    for (const top of tops) {
        for (const row of top.rows) {
            const sum = rows.get(row.name) ?? {name: row.name, address: row.address, share: 0, shareError: 0};
            RATES.forEach(rate => sum[rate] = (sum[rate] ?? 0) + row[rate]);
            sum.share += weightOf(top) * row.share;
            // The servers draw their samples independently.
            sum.shareError = Math.hypot(sum.shareError, weightOf(top) * row.shareError);
            rows.set(row.name, sum);
        }
    }
    return {
        rows: [...rows.values()].sort((one, other) => amountOf(other) - amountOf(one) || other.ops - one.ops).slice(0, ROWS),
        exact: tops.every(top => top.exact && top.rows.length < ROWS_OF_A_SERVER),
        samples: sumOf(top => top.samples),
        hiddenShare: sumOf(top => weightOf(top) * top.hiddenShare),
        missing: missingOf(all),
    };
}
