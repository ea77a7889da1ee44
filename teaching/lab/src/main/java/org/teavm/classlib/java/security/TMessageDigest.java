package org.teavm.classlib.java.security;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** SHA-256 as in FIPS 180-4, for the passwords of simulated sessions. It protects no secret. */
public final class TMessageDigest {
    private static final int[] START = fractions(8, 2);
    private static final int[] ROUNDS = fractions(64, 3);

    private final ByteArrayOutputStream input = new ByteArrayOutputStream();

    private TMessageDigest() {}

    /** Returns a new digest. */
    public static TMessageDigest getInstance(String algorithm) throws NoSuchAlgorithmException {
        if (!algorithm.equals("SHA-256")) {
            throw new NoSuchAlgorithmException(algorithm);
        }
        return new TMessageDigest();
    }

    /** Compares two digests. */
    public static boolean isEqual(byte[] one, byte[] other) {
        return Arrays.equals(one, other);
    }

    /** Returns the first 32 bits after the point of the roots of the first primes. */
    private static int[] fractions(int count, int root) {
        int[] bits = new int[count];
        int found = 0;
        for (int number = 2; found < count; number++) {
            int divisor = 2;
            while (number % divisor != 0) {
                divisor++;
            }
            if (divisor == number) {
                bits[found++] = (int) (long) (Math.pow(number, 1.0 / root) * 0x1p32);
            }
        }
        return bits;
    }

    /** Adds bytes. */
    public void update(byte[] bytes) {
        input.write(bytes, 0, bytes.length);
    }

    /** Adds a range of bytes. */
    public void update(byte[] bytes, int offset, int length) {
        input.write(bytes, offset, length);
    }

    /** Adds the remaining bytes of a buffer. */
    public void update(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            input.write(bytes.get());
        }
    }

    /** Adds bytes, and returns the digest. */
    public byte[] digest(byte[] bytes) {
        update(bytes);
        return digest();
    }

    /** Returns the digest, and starts again. */
    public byte[] digest() {
        ByteBuffer padded = ByteBuffer.allocate((input.size() + 72) / 64 * 64);
        padded.put(input.toByteArray()).put((byte) 0x80).putLong(padded.capacity() - 8, input.size() * 8L);
        input.reset();
        int[] hash = START.clone();
        for (int block = 0; block < padded.capacity(); block += 64) {
            compress(hash, padded, block);
        }
        ByteBuffer digest = ByteBuffer.allocate(32);
        for (int word : hash) {
            digest.putInt(word);
        }
        return digest.array();
    }

    private static void compress(int[] hash, ByteBuffer padded, int block) {
        int[] words = new int[64];
        int[] v = hash.clone();
        for (int t = 0; t < 64; t++) {
            words[t] = t < 16
                    ? padded.getInt(block + 4 * t)
                    : (rotations(words[t - 2], 17, 19) ^ (words[t - 2] >>> 10))
                            + words[t - 7]
                            + (rotations(words[t - 15], 7, 18) ^ (words[t - 15] >>> 3))
                            + words[t - 16];
            int choice = (v[4] & v[5]) ^ (~v[4] & v[6]);
            int majority = (v[0] & v[1]) ^ (v[0] & v[2]) ^ (v[1] & v[2]);
            int first = v[7] + (rotations(v[4], 6, 11) ^ Integer.rotateRight(v[4], 25)) + choice + ROUNDS[t] + words[t];
            int second = (rotations(v[0], 2, 13) ^ Integer.rotateRight(v[0], 22)) + majority;
            System.arraycopy(v, 0, v, 1, 7);
            v[4] += first;
            v[0] = first + second;
        }
        for (int i = 0; i < 8; i++) {
            hash[i] += v[i];
        }
    }

    private static int rotations(int word, int one, int other) {
        return Integer.rotateRight(word, one) ^ Integer.rotateRight(word, other);
    }
}
