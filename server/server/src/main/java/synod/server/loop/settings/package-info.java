/**
 * Turns the configuration of a server into the settings of its node, for both protocols. It stores nothing on disk.
 */
@NullMarked
package synod.server.loop.settings;

import org.jspecify.annotations.NullMarked;
