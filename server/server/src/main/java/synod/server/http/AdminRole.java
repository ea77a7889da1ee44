package synod.server.http;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Rights of a caller at the HTTP port. Each role includes the viewer, and the administrator includes all. */
public enum AdminRole {
    /** May read figures and lists. */
    VIEWER,
    /** May also follow all changes with their data, and fence this ensemble to take its place. */
    MIRROR,
    /** May also take backups and finish upgrades. */
    OPERATOR,
    /** May do everything. */
    ADMIN;

    /** Returns the role with this name, in any case, or null. */
    public static @Nullable AdminRole of(String name) {
        for (AdminRole role : values()) {
            if (role.name().equalsIgnoreCase(name)) {
                return role;
            }
        }
        return null;
    }

    /** Returns true if this role includes the other one. */
    public boolean includes(AdminRole other) {
        return this == other || this == ADMIN || other == VIEWER;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
