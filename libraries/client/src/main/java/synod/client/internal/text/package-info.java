/**
 * The reader for every file and pipe that people type, in clients, commands and servers, and four-letter commands.
 *
 * <p>Rules: text is UTF-8, with or without a byte order mark, and with any line ends. Other encodings are refused, never
 * guessed. Messages never contain the text, which can be a secret.
 *
 * <p>Durable: nothing.
 */
@NullMarked
package synod.client.internal.text;

import org.jspecify.annotations.NullMarked;
