package synod.cli.reference;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The names in parsed JSON. A list stands for its elements. */
final class Fields {
    private Fields() {}

    /** Returns the values of a field in an object, or in all objects of a list. */
    static List<Object> at(@Nullable Object json, String name) {
        return objects(json)
                .<Object>mapMulti((object, found) -> {
                    Object value = object.get(name);
                    if (value != null) {
                        found.accept(value);
                    }
                })
                .toList();
    }

    /** Returns the names of the first level. */
    static Set<String> top(@Nullable Object json) {
        Set<String> names = new TreeSet<>();
        objects(json).forEach(object -> object.keySet().forEach(name -> names.add(String.valueOf(name))));
        return names;
    }

    /** Returns the names of all levels, except for those within the {@code closed} fields. */
    static Set<String> names(@Nullable Object json, String... closed) {
        Set<String> names = top(json);
        for (String name : top(json)) {
            if (!List.of(closed).contains(name)) {
                names.addAll(names(at(json, name), closed));
            }
        }
        return names;
    }

    /** Returns the names of all levels with their parents, such as {@code stat.version}. */
    static Set<String> paths(@Nullable Object json) {
        Set<String> paths = top(json);
        top(json).forEach(name -> paths(at(json, name)).forEach(below -> paths.add(name + "." + below)));
        return paths;
    }

    private static Stream<Map<?, ?>> objects(@Nullable Object json) {
        if (json instanceof List<?> list) {
            return list.stream().flatMap(Fields::objects);
        }
        return json instanceof Map<?, ?> object ? Stream.of(object) : Stream.empty();
    }
}
