package synod.server.http;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * Request of an operator.
 *
 * @param name the name of the command as it was sent, possibly an alias
 * @param arguments the parameters of the query
 * @param authorization the HTTP header of this name: a scheme, a space and the credentials; null without the header
 * @param address the IP address of the sender
 * @param method the HTTP method
 * @param rest the decoded path after the name of a command for a prefix, with its first slash; a slash for other commands
 * @param headers the HTTP headers, by their names in lower case
 * @param body empty unless the command reads it
 */
public record AdminRequest(
        String name,
        Map<String, String> arguments,
        @Nullable String authorization,
        String address,
        String method,
        String rest,
        Map<String, String> headers,
        Bytes body) {
    public AdminRequest {
        arguments = Map.copyOf(arguments);
        headers = Map.copyOf(headers);
    }

    /**
     * Returns the text that the sender of a header meant. Netty reads each byte as one character. Most senders use UTF-8. Bytes
     * that are not UTF-8 stay ISO-8859-1, which mirrors and some libraries send.
     */
    public static String decoded(String header) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(header.getBytes(StandardCharsets.ISO_8859_1));
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException latin) {
            return header;
        }
    }
}
