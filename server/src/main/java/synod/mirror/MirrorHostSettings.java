package synod.mirror;

import synod.replica.mirror.MirrorSettings;
import java.nio.file.Path;

/**
 * The settings of log shipping on one server.
 *
 * @param logins the folder with the logins for the sources
 */
public record MirrorHostSettings(MirrorSettings limits, Path logins) {}
