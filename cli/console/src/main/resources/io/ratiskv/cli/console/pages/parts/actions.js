// State and confirmation dialog for actions that modify data.
import {html, useEffect, useRef, useState} from '../vendor/preact.js';
import {Failure} from '../api.js';
import {say} from './notices.js';
import {store} from './store.js';

// A busy button has aria-disabled, because a disabled one would lose the focus.
addEventListener('click', event => {
    if (event.target.closest('[aria-disabled=true]')) {
        event.preventDefault();
        event.stopPropagation();
    }
}, {capture: true});

/** Moves the focus to the heading if the element that had it is gone. */
const keepFocus = () => document.activeElement === document.body && document.querySelector('main h1')?.focus({preventScroll: true});

/** Returns {run, problem, isBusy}. `run` executes one action at a time and records its failure in `problem`. */
export function useAction() {
    const [state, setState] = useState({problem: null, isBusy: false});
    const isBusy = useRef(false);
    useEffect(() => () => setTimeout(keepFocus), []);
    const run = async work => {
        if (isBusy.current) {
            return;
        }
        isBusy.current = true;
        say('');
        setState({problem: null, isBusy: true});
        let problem = null;
        try {
            await work();
        } catch (failure) {
            if (!(failure instanceof Failure)) {
                throw failure;
            }
            problem = failure;
        } finally {
            isBusy.current = false;
            setState({problem, isBusy: false});
        }
    };
    return {...state, run};
}

const question = store(null);

/**
 * Asks the user to confirm an irreversible action. Resolves to true if they confirm.
 *
 * @param {object} about {title, text: the consequences, action: the label of the button}
 */
export const confirmed = about =>
    new Promise(answer => {
        question.set({...about, answer});
    });

/** Closes an open question as if the user had cancelled it. */
export function dismiss() {
    question.get()?.answer(false);
    question.set(null);
}

export function Confirmation() {
    const about = question.use();
    const dialog = useRef(null);
    useEffect(() => {
        if (about) {
            dialog.current?.showModal();
        }
    }, [about]);
    if (!about) {
        return null;
    }
    const closed = () => {
        question.set(null);
        about.answer(dialog.current.returnValue === 'yes');
    };
    return html`<dialog ref=${dialog} aria-labelledby="asked" aria-describedby="happens" onClose=${closed}>
        <form method="dialog">
            <h2 id="asked">${about.title}</h2>
            <div id="happens">${about.text}</div>
            <div class="actions">
                <button value="no" autofocus>Cancel</button>
                <button value="yes" class="danger">${about.action}</button>
            </div>
        </form>
    </dialog>`;
}
