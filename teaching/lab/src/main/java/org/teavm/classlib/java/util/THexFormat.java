package org.teavm.classlib.java.util;

/** The methods of {@link java.util.HexFormat} that Synod uses. */
public final class THexFormat {
    private static final THexFormat PLAIN = new THexFormat();

    private THexFormat() {}

    /** Returns the format with small letters and no separators. */
    public static THexFormat of() {
        return PLAIN;
    }

    /** Returns two digits for each byte in a range. */
    public String formatHex(byte[] bytes, int from, int to) {
        StringBuilder out = new StringBuilder();
        for (int i = from; i < to; i++) {
            out.append(toHexDigits((int) bytes[i]), 6, 8);
        }
        return out.toString();
    }

    /** Returns 8 digits. */
    public String toHexDigits(int value) {
        StringBuilder out = new StringBuilder();
        for (int shift = 28; shift >= 0; shift -= 4) {
            out.append(Character.forDigit((value >>> shift) & 15, 16));
        }
        return out.toString();
    }

    /** Returns 16 digits. */
    public String toHexDigits(long value) {
        return toHexDigits((int) (value >>> 32)) + toHexDigits((int) value);
    }

    /** Parses at most 8 digits. */
    public static int fromHexDigits(CharSequence text) {
        return (int) fromHexDigitsToLong(text);
    }

    /** Parses at most 16 digits. */
    public static long fromHexDigitsToLong(CharSequence text) {
        return fromHexDigitsToLong(text, 0, text.length());
    }

    /** Parses at most 16 digits in a range. */
    public static long fromHexDigitsToLong(CharSequence text, int from, int to) {
        long value = 0;
        for (int i = from; i < to; i++) {
            int digit = Character.digit(text.charAt(i), 16);
            if (digit < 0 || to - from > 16) {
                throw new NumberFormatException("expected at most 16 hexadecimal digits, found " + text);
            }
            value = (value << 4) | digit;
        }
        return value;
    }
}
