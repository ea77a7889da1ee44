package synod.feature.mirror;

import java.nio.file.Path;
import synod.service.mirror.tasks.MirrorSettings;

/**
 * The settings of log shipping on one server.
 *
 * @param logins the folder with the logins for the sources
 */
public record MirrorHostSettings(MirrorSettings limits, Path logins) {}
