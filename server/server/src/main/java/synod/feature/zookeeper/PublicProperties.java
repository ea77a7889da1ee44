package synod.feature.zookeeper;

import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;

/** The system properties as anyone may see them. Agents and libraries take secrets under any name, so only known values are shown. */
final class PublicProperties {
    private static final Set<String> SHOWN = Set.of(
            "file.encoding",
            "file.separator",
            "java.class.path",
            "java.class.version",
            "java.home",
            "java.io.tmpdir",
            "java.library.path",
            "java.runtime.name",
            "java.runtime.version",
            "java.specification.name",
            "java.specification.vendor",
            "java.specification.version",
            "java.vendor",
            "java.vendor.version",
            "java.version",
            "java.version.date",
            "java.vm.info",
            "java.vm.name",
            "java.vm.specification.name",
            "java.vm.specification.vendor",
            "java.vm.specification.version",
            "java.vm.vendor",
            "java.vm.version",
            "line.separator",
            "native.encoding",
            "os.arch",
            "os.name",
            "os.version",
            "path.separator",
            "user.country",
            "user.dir",
            "user.home",
            "user.language",
            "user.name",
            "user.timezone");

    private PublicProperties() {}

    /** Returns all names in their order, with {@code ***} for each value that is not shown. */
    static Map<String, Object> of(Properties properties) {
        Map<String, Object> fields = new TreeMap<>();
        for (String name : properties.stringPropertyNames()) {
            fields.put(name, SHOWN.contains(name) ? properties.getProperty(name, "") : "***");
        }
        return fields;
    }
}
