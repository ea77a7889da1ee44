package synod.cli.status;

import org.jspecify.annotations.Nullable;

/** The choices that the user of {@code synod top} makes with keys. */
final class TopKeys {
    private static final String HELP = "c i p w s table  o order  t time  + - depth  / filter  Space hold  q quit";
    private static final int CTRL_C = 3;
    private static final int ESCAPE = 27;
    private static final int DELETE = 127;

    private TopQuery query;

    /** The filter while the user types it; null at other times. */
    private @Nullable String typed;

    private boolean isHeld;
    private boolean isDone;

    TopKeys(TopQuery query) {
        this.query = query;
    }

    TopQuery query() {
        return query;
    }

    boolean isHeld() {
        return isHeld;
    }

    boolean isDone() {
        return isDone;
    }

    /** Returns the last line of the screen. */
    String footer() {
        if (typed != null) {
            return "Filter (Enter applies it, Esc removes it): " + typed;
        }
        return isHeld ? "HELD. Space continues, q quits." : HELP;
    }

    void onKey(int key) {
        if (key == CTRL_C || (key == 'q' && typed == null)) {
            isDone = true;
        } else if (key == ESCAPE) {
            typed = null;
            query = query.withFilter("");
        } else if (typed != null) {
            onFilterKey(typed, key);
        } else if (key == '/') {
            typed = query.filter();
        } else if (key == ' ') {
            isHeld = !isHeld;
        } else {
            query = query.after(key);
        }
    }

    private void onFilterKey(String text, int key) {
        if (key == '\r' || key == '\n') {
            query = query.withFilter(text);
            typed = null;
        } else if (key == DELETE || key == '\b') {
            typed = text.substring(0, Math.max(0, text.length() - 1));
        } else if (!Character.isISOControl(key)) {
            typed = text + (char) key;
        }
    }
}
