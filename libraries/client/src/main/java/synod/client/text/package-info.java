/**
 * The reader for every file and pipe that people type, in clients, commands and servers. It is not part of the client's API.
 *
 * <p>Rules: text is UTF-8, with or without a byte order mark, and with any line ends. Other encodings are refused, never
 * guessed. Messages never contain the text, which can be a secret.
 *
 * <p>Durable: nothing.
 */
@NullMarked
package synod.client.text;

import org.jspecify.annotations.NullMarked;
