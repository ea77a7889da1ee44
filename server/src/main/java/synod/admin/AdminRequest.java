package synod.admin;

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
}
