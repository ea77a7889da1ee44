// Hooks that connect components with requests.
import {get} from './api.js';
import {useRepeats} from './route.js';
import {useEffect, useRef, useState} from './view.js';

/**
 * Loads JSON, and again after everyMillis while the tab is visible. A null path loads nothing. read replaces the request.
 * Returns {data, error, at, reload}. After a failed repetition, data is the last answer, unless its znode is gone.
 */
export function useAnswer(path, query = {}, everyMillis = 0, read = get) {
    const key = JSON.stringify([path, query]);
    const [state, setState] = useState({});
    const [round, setRound] = useState(0);
    const repeats = useRepeats();
    useEffect(() => {
        let isWanted = path != null;
        let timer;
        const repeat = () => timer = everyMillis && setTimeout(() => document.hidden ? repeat() : load(), everyMillis);
        async function load() {
            let next;
            try {
                next = {key, data: await read(path, query), at: Date.now(), error: null};
            } catch (error) {
                next = {key, error, ...error.code === 'no_node' && {data: null, at: null}};
            }
            if (isWanted) {
                setState(last => last.key === key ? {...last, ...next} : next);
                // The server slows down an address that it refuses often.
                if (next.error?.status !== 403) {
                    repeat();
                }
            }
        }
        if (isWanted) {
            load();
        }
        return () => {
            isWanted = false;
            clearTimeout(timer);
        };
    }, [key, round, repeats, everyMillis]);
    return {...(state.key === key ? state : {}), reload: () => setRound(last => last + 1)};
}

/**
 * Runs one task at a time, and keeps its error for display. The task receives isWanted(), which becomes false after
 * stop() and when the component disappears.
 */
export function useAction() {
    const [state, setState] = useState({isBusy: false, error: null});
    const task = useRef({isBusy: false, isWanted: true}).current;
    useEffect(() => () => task.isWanted = false, []);
    async function run(work) {
        if (task.isBusy) {
            return;
        }
        Object.assign(task, {isBusy: true, isWanted: true});
        setState({isBusy: true, error: null});
        let error = null;
        try {
            await work(() => task.isWanted);
        } catch (thrown) {
            error = thrown;
        }
        task.isBusy = false;
        setState({isBusy: false, error});
    }
    return {...state, run, stop: () => task.isWanted = false};
}
