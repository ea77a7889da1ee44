package synod.it.differential;

import java.util.ArrayList;
import java.util.List;

/** Lists all scenes except the random ones. */
final class Scenes {
    private Scenes() {}

    /** Returns the scenes for servers with the usual settings. */
    static List<Scene> usual() {
        // This scene must be first, because it counts all znodes. Scenes with allowed differences leave different
        // znodes behind.
        List<Scene> scenes = new ArrayList<>(FieldScenes.scenes());
        scenes.addAll(SituationScenes.scenes());
        scenes.addAll(PathScenes.scenes());
        scenes.addAll(AccessScenes.scenes());
        scenes.addAll(FlagScenes.scenes());
        scenes.addAll(WatchScenes.scenes());
        scenes.addAll(MultiScenes.scenes());
        scenes.addAll(TreeScenes.scenes());
        scenes.addAll(SessionScenes.scenes());
        scenes.addAll(FrameScenes.scenes());
        return scenes;
    }

    /** Returns the scenes that are quick enough to run before each commit. */
    static List<Scene> recorded() {
        List<Scene> scenes = new ArrayList<>(PathScenes.scenes());
        scenes.addAll(AccessScenes.scenes());
        scenes.addAll(FlagScenes.scenes());
        scenes.addAll(MultiScenes.scenes());
        scenes.addAll(TreeScenes.scenes());
        return scenes;
    }

    /** Returns additional scenes for a single server. */
    static List<Scene> alone() {
        List<Scene> scenes = new ArrayList<>(FrameScenes.alone());
        scenes.addAll(FieldScenes.alone());
        return scenes;
    }

    /** Returns the scenes for servers that allow a time to live and enforce quotas. */
    static List<Scene> extended() {
        List<Scene> scenes = new ArrayList<>();
        scenes.addAll(FlagScenes.extended());
        scenes.addAll(TreeScenes.extended());
        scenes.addAll(FieldScenes.extended());
        return scenes;
    }
}
