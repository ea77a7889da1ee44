// The table of pages. key follows g on the keyboard. A page with showsMember can show another server. A page with worksAlone
// needs no live state.
import {DataPage} from './data.js';
import {EventsPage} from './events.js';
import {HistoryPage} from './history.js';
import {LocksPage} from './locks.js';
import {MembersPage} from './members.js';
import {MirrorsPage} from './mirrors.js';
import {NowPage} from './now.js';
import {SessionsPage} from './sessions.js';
import {SettingsPage} from './settings.js';
import {StoragePage} from './storage.js';
import {TrafficPage} from './traffic.js';

export const PAGES = [
    {name: 'now', key: 'n', view: NowPage, showsMember: true, purpose: 'Ensemble health'},
    {name: 'members', key: 'm', view: MembersPage, showsMember: true, purpose: 'Servers, roles and membership changes'},
    {name: 'traffic', key: 't', view: TrafficPage, showsMember: true, purpose: 'Load by server, client and path'},
    {name: 'data', key: 'd', view: DataPage, worksAlone: true, purpose: 'The znodes that you may read'},
    {name: 'history', key: 'h', view: HistoryPage, worksAlone: true, purpose: 'Changes and their authors'},
    {name: 'sessions', key: 's', view: SessionsPage, showsMember: true, purpose: 'Connected clients, and why sessions ended'},
    {name: 'locks', key: 'l', view: LocksPage, purpose: 'Locks and leader elections'},
    {name: 'mirrors', key: 'r', view: MirrorsPage, purpose: 'Replication to and from other ensembles'},
    {name: 'storage', key: 'o', view: StoragePage, showsMember: true, purpose: 'Disks, snapshots and backups of this server'},
    {name: 'events', key: 'e', view: EventsPage, showsMember: true, purpose: 'Elections, changes and pauses, as this server saw them'},
    {name: 'settings', key: 'c', view: SettingsPage, purpose: 'Configuration and doctor findings'},
].map(page => ({...page, title: page.name[0].toUpperCase() + page.name.slice(1)}));
