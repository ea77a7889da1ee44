package synod.feature.console;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import synod.kernel.Bytes;

/**
 * File that the server sends to browsers without a login.
 *
 * @param type the content type
 * @param policy the content security policy
 * @param isImmutable true if the path changes with the content, so that browsers may keep the file
 */
record StaticFile(String type, Bytes plain, Bytes gzip, String policy, boolean isImmutable) {
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "json", "application/json",
            "svg", "image/svg+xml",
            "png", "image/png",
            "wasm", "application/wasm");

    /** Compresses a file. The end of its name selects the content type. */
    static StaticFile of(String name, byte[] content, String policy, boolean isImmutable) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String type = TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "text/plain; charset=utf-8");
        return new StaticFile(type, Bytes.wrap(content), Bytes.wrap(packed.toByteArray()), policy, isImmutable);
    }

    /** Returns the value of the header {@code ETag}. It is weak, because both encodings share it. */
    String tag() {
        // The trailer of gzip is the checksum and the length of the content.
        long trailer = ByteBuffer.wrap(gzip.array(), gzip.offset() + gzip.length() - Long.BYTES, Long.BYTES)
                .getLong();
        return "W/\"" + Long.toHexString(trailer) + "\"";
    }
}
