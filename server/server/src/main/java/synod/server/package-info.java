/**
 * One server process: {@link synod.server.Main}, the list {@link synod.server.Features}, and {@link synod.server.Server}, which
 * connects the node, the ports and the features.
 *
 * <p>The subpackages hold the parts that every server has. They import no feature, and only this package knows all features.
 */
@NullMarked
package synod.server;

import org.jspecify.annotations.NullMarked;
