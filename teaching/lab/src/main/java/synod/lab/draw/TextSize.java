package synod.lab.draw;

/**
 * Estimates the size of a text in the picture. The reader's browser chooses the font, so these are the widths of DejaVu
 * Sans, which is the widest of the fonts that the style sheet names.
 */
final class TextSize {
    /** Height of a line, in pixels. */
    static final int LINE = 14;

    /** Distance from the top of a line to the foot of its letters, in pixels. */
    static final int BASELINE = 11;

    private static final int FONT = 11;
    private static final String NARROW = " '!(),-./:;IJ[\\]fijlrt|\u25b8\u25c2";
    private static final String WIDE = "%@MWmw\u2026#&+<=>^~";

    private TextSize() {}

    /** Returns the width in pixels, rounded up. */
    static int width(String text, boolean isBold) {
        int hundredths = 0;
        for (int i = 0; i < text.length(); i++) {
            hundredths += letter(text.charAt(i)) + (isBold ? 8 : 0);
        }
        return (hundredths * FONT + 99) / 100;
    }

    /** Returns the width of a letter in hundredths of the font size. */
    private static int letter(char letter) {
        if (NARROW.indexOf(letter) >= 0) {
            return letter < 128 ? 41 : 50;
        }
        if (WIDE.indexOf(letter) >= 0 || letter > 255) {
            return 100;
        }
        return letter >= 'A' && letter <= 'Z' ? 79 : 64;
    }
}
