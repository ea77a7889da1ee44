// Modal dialogs, and short messages about finished actions.
import {h, store, useId, useLayoutEffect, useRef} from '../core/view.js';
import {Failure, Notice} from './parts.js';

const TOAST_MILLIS = 8_000;
const toast = store({text: null});
let toastTimer;

export function announce(text) {
    clearTimeout(toastTimer);
    toast.set({text});
    toastTimer = setTimeout(() => toast.set({text: null}), TOAST_MILLIS);
}

export function Toast() {
    const {text} = toast.use();
    return h('div.toast', {role: 'status'}, text && h(Notice, {level: 'ok'}, text));
}

/**
 * A form in a modal dialog. It keeps the focus and returns it at the end.
 * submit is the text of the main button; without it there is only a button to close the dialog.
 * action comes from useAction and runs onSubmit. While it runs, the dialog can be stopped but not closed.
 */
export function Dialog({title, submit, isDangerous, isReady = true, canStop, action, onSubmit, onClose, children}) {
    const dialog = useRef();
    const id = useId();
    useLayoutEffect(() => {
        const opener = document.activeElement;
        const element = dialog.current;
        element.showModal();
        return () => {
            element.close();
            (opener?.isConnected ? opener : document.querySelector('main'))?.focus();
        };
    }, []);
    const isBusy = Boolean(action?.isBusy);
    const leave = event => {
        event.preventDefault();
        return isBusy ? action.stop() : onClose();
    };
    const confirm = event => {
        event.preventDefault();
        return submit && isReady && action.run(onSubmit);
    };
    // A disabled button would lose the focus, so the buttons only say that they are disabled.
    return h('dialog', {ref: dialog, 'aria-labelledby': id, onCancel: leave, onClose: () => dialog.current?.isConnected && onClose()},
        h('form.stack', {onSubmit: confirm},
            h('h2', {id}, title),
            children,
            h(Failure, {error: action?.error}),
            h('div.buttons',
                h('button', {type: 'button', onClick: leave, 'aria-disabled': isBusy && !canStop},
                    isBusy && canStop ? 'Stop' : submit ? 'Cancel' : 'Close'),
                submit && h('button', {class: isDangerous ? 'danger' : 'primary', 'aria-disabled': isBusy || !isReady}, submit))));
}
