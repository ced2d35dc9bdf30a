// Polls the state of the cluster, which both the header and the Cluster page display.
import {useEffect, useState} from './vendor/preact.js';
import {LIVE_MS, useAnswer} from './live.js';
import {setClock} from './parts/clock.js';
import {some} from './parts/format.js';

/** Enough for five minutes. */
const SAMPLES_MAX = 150;

/** Polling interval while only the header displays the state. */
const HEADER_MS = 3 * LIVE_MS;

/**
 * Returns the response and recent `samples`: {at, writes, reads, p99}, with null for unknown values.
 *
 * @param {boolean} isShown whether the Cluster page is open
 */
export function useCluster(isShown) {
    const answer = useAnswer('api/cluster', isShown ? LIVE_MS : HEADER_MS);
    const [samples, setSamples] = useState([]);
    const {data} = answer;
    useEffect(() => {
        if (data) {
            setClock(data.at);
            setSamples(old => [...old, sample(data)].slice(-SAMPLES_MAX));
        }
    }, [data]);
    return {...answer, samples};
}

function sample({at, members, writePath}) {
    const loads = members.map(member => member.load).filter(Boolean);
    const sum = name => (loads.length === 0 ? null : loads.reduce((total, load) => total + load[name], 0));
    return {
        at: Date.parse(at),
        writes: sum('writesPerSecond'),
        reads: sum('readsPerSecond'),
        p99: writePath?.steps.find(({step}) => step === 'answer')?.p99Ms ?? null,
    };
}

/** Returns a one-sentence summary and its severity: '' (healthy), 'warn' or 'bad'. */
export function summary({data, failure}) {
    if (failure?.code === 'denied' || failure?.code === 'login') {
        return {look: '', text: ''};
    }
    if (!data) {
        return failure ? {look: 'bad', text: failure.message} : {look: '', text: 'Contacting the members …'};
    }
    if (failure) {
        return {look: 'bad', text: failure.code === 'unavailable' ? 'The cluster is not responding.' : failure.message};
    }
    const answering = data.members.filter(member => member.answers).length;
    const all = data.members.length;
    const answer = answering === all ? `all ${all} members are up` : `${answering} of ${all} members are up`;
    if (answering <= all / 2) {
        return {look: 'bad', text: answering === 0 ? 'No member responds.' : `No majority: only ${answering} of ${all} members respond.`};
    }
    if (!data.leader) {
        return {look: 'bad', text: `No leader: ${answer}. Writes are waiting for an election.`};
    }
    return {
        look: answering === all ? '' : 'warn',
        text: all === 1 ? `${data.leader} is the only member.` : `${data.leader} is the leader; ${answer}.`,
    };
}

/** Returns the number of the most severe findings as {look, text}, or null if no finding requires action. */
export function attention({data, failure}) {
    const found = severity => (failure ? 0 : data?.findings.filter(finding => finding.severity === severity).length ?? 0);
    if (found('critical') > 0) {
        return {look: 'bad', text: some(found('critical'), 'critical finding')};
    }
    return found('warning') > 0 ? {look: 'warn', text: some(found('warning'), 'warning')} : null;
}
