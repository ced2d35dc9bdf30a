// Polls an API route while the page is visible.
import {useCallback, useEffect, useRef, useState} from './vendor/preact.js';
import {ask, loginNeeded} from './api.js';

/** Polling interval for live data. */
export const LIVE_MS = 2000;
const PAUSE_MAX_MS = 15_000;
/** Each denied request is recorded in the members' audit logs. */
const DENIED_MS = 60_000;
/** Failures that are retried automatically. All others require an action by the user. */
const TRANSIENT = new Set(['unavailable', 'unreachable', 'busy']);
const NOTHING = {data: null, failure: null, at: 0};

/**
 * Returns {data, failure, at, again}. After a failure the last data is kept, and `at` is the time it arrived.
 * `again` requests a fresh response, whereas polling may get one that the member has cached.
 *
 * @param {string|null} path null sends no request
 * @param {number} everyMs 0 retries until the first response and then stops
 * @param {number} revision polls while the response has a lower revision
 */
export function useAnswer(path, everyMs = 0, revision = 0) {
    const [state, setState] = useState({...NOTHING, path});
    const poller = useRef(null);
    const locked = loginNeeded.use();
    useEffect(() => {
        if (path === null || locked) {
            return undefined;
        }
        poller.current = new Poller(path, everyMs, setState);
        return () => poller.current.end();
    }, [path, everyMs, locked]);
    const again = useCallback(() => poller.current?.again(true), []);
    const answer = state.path === path ? state : NOTHING;
    const isBehind = answer.data?.revision < revision && answer.failure === null;
    useEffect(() => {
        if (!isBehind) {
            return undefined;
        }
        poller.current.again();
        const timer = setInterval(() => poller.current.again(), LIVE_MS / 2);
        return () => clearInterval(timer);
    }, [isBehind]);
    return {...answer, again};
}

/** Calls `act` when the value changes, but not on the first render. */
export function useChange(value, act) {
    const seen = useRef(value);
    useEffect(() => {
        if (seen.current !== value) {
            seen.current = value;
            act();
        }
    }, [value]);
}

/** Returns whether this tab is hidden. */
export function useHidden() {
    const [isHidden, setHidden] = useState(document.hidden);
    useEffect(() => {
        const look = () => setHidden(document.hidden);
        document.addEventListener('visibilitychange', look);
        return () => document.removeEventListener('visibilitychange', look);
    }, []);
    return isHidden;
}

class Poller {
    #path;
    #everyMs;
    #setState;
    #end = new AbortController();
    #timer = 0;
    #failures = 0;
    #isAsking = false;
    #isDue = false;
    #isStale = false;
    #needsFresh = false;

    constructor(path, everyMs, setState) {
        this.#path = path;
        this.#everyMs = everyMs;
        this.#setState = setState;
        document.addEventListener('visibilitychange', () => this.#isDue && this.again(), {signal: this.#end.signal});
        this.again();
    }

    end() {
        this.#end.abort();
        clearTimeout(this.#timer);
    }

    async again(isFresh = false) {
        this.#needsFresh ||= isFresh;
        if (this.#isAsking || this.#end.signal.aborted) {
            // The request in flight may predate the change that caused this call.
            this.#isStale = true;
            return;
        }
        clearTimeout(this.#timer);
        this.#isAsking = true;
        this.#isDue = false;
        this.#isStale = false;
        const path = this.#path;
        const request = ask(path, this.#end.signal, this.#needsFresh);
        this.#needsFresh = false;
        let failure = null;
        try {
            const data = await request;
            this.#setState({path, data, failure, at: Date.now()});
        } catch (problem) {
            if (this.#end.signal.aborted) {
                return;
            }
            failure = problem;
            this.#setState(old => ({...(old.path === path ? old : NOTHING), path, failure}));
        } finally {
            this.#isAsking = false;
        }
        if (this.#isStale) {
            this.again();
            return;
        }
        this.#failures = failure ? this.#failures + 1 : 0;
        if (this.#everyMs > 0 || TRANSIENT.has(failure?.code)) {
            const pause = Math.min(PAUSE_MAX_MS, (this.#everyMs || LIVE_MS) * 2 ** this.#failures);
            this.#timer = setTimeout(() => this.#unlessHidden(), failure?.code === 'denied' ? DENIED_MS : pause);
        }
    }

    #unlessHidden() {
        if (document.hidden) {
            this.#isDue = true;
        } else {
            this.again();
        }
    }
}
