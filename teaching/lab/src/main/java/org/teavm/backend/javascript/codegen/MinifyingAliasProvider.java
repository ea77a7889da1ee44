package org.teavm.backend.javascript.codegen;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.teavm.backend.javascript.rendering.RenderingUtil;
import org.teavm.model.FieldReference;
import org.teavm.model.MethodDescriptor;
import org.teavm.model.MethodReference;

/**
 * Chooses the names in the script so that it compresses well. TeaVM's class of this name gives each field and each function a name
 * of its own, in the order of frequency. Such names look random, and make the compressed script 15 % larger.
 *
 * <p>Here the fields of each class of Synod are A, B, C and so on, and neighbouring functions get similar names. Names of methods
 * and of the JDK's fields begin with a small letter. All other names begin with a capital, because local variables do not.
 */
public final class MinifyingAliasProvider implements AliasProvider {
    private static final String CAPITALS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private static final String SMALL_LETTERS = "abcdefghijklmnopqrstuvwxyz";

    private static final int RARE_NAMES = 8 * 64 * 64;

    private static final String PLACEHOLDER = "$synod$";
    private static final Pattern PLACEHOLDERS = Pattern.compile(Pattern.quote(PLACEHOLDER) + "\\d+");

    /** A line break that separates no two words or signs of arithmetic. */
    private static final Pattern OPTIONAL_BREAK = Pattern.compile("(?<![\\w$+-])\n|\n(?![\\w$+-])");

    private final Set<String> reserved = new HashSet<>(RenderingUtil.KEYWORDS);
    private int members;
    private int globals;

    /** TeaVM calls this constructor. The script has no limit on global names, because it is one function. */
    public MinifyingAliasProvider(@SuppressWarnings("unused") int maxTopLevelNames) {}

    /** Returns the script with the rare global names in the order of their first use, and without optional line breaks. */
    public static String finish(String script) {
        Map<String, String> names = new HashMap<>();
        return PLACEHOLDERS
                .matcher(OPTIONAL_BREAK.matcher(script).replaceAll(""))
                .replaceAll(found ->
                        Matcher.quoteReplacement(names.computeIfAbsent(found.group(), key -> rareName(names.size()))));
    }

    /** Returns a name of three characters. It begins with A to H, so that it is never Map, NaN or Set. */
    private static String rareName(int index) {
        if (index >= RARE_NAMES) {
            throw new IllegalStateException("the script has more than " + RARE_NAMES + " global names");
        }
        String digits = RenderingUtil.VARIABLE_PART_CHARS;
        return "" + CAPITALS.charAt(index / 64 / 64) + digits.charAt(index / 64 % 64) + digits.charAt(index % 64);
    }

    @Override
    public String getFieldAlias(FieldReference field) {
        String owner = field.getClassName();
        if (!owner.startsWith("synod.")) {
            return memberName();
        }
        // TeaVM names the captured values of a lambda _0, _1 and so on.
        int index = owner.contains("$lambda$")
                ? Integer.parseInt(field.getFieldName().substring(1))
                : fields(owner).lastIndexOf(field.getFieldName());
        if (index < 0) {
            throw new IllegalStateException("TeaVM has added the field " + field);
        }
        return RenderingUtil.indexToId(index, CAPITALS);
    }

    /** Returns the names of the fields of an object that classes of Synod declare, beginning with the inherited ones. */
    private static List<String> fields(String className) {
        if (!className.startsWith("synod.")) {
            return List.of();
        }
        try {
            Class<?> type = Class.forName(className, false, MinifyingAliasProvider.class.getClassLoader());
            return Stream.concat(
                            fields(type.getSuperclass().getName()).stream(),
                            Stream.of(type.getDeclaredFields())
                                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                                    .map(Field::getName))
                    .toList();
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("TeaVM has generated a class of an unknown kind: " + className, e);
        }
    }

    @Override
    public String getMethodAlias(MethodDescriptor method) {
        return memberName();
    }

    private String memberName() {
        String name = RenderingUtil.indexToId(members++, SMALL_LETTERS);
        return reserved.contains(name) ? memberName() : name;
    }

    private ScopedName globalName() {
        int index = globals++;
        // TeaVM asks for the most frequent names first.
        String next = RenderingUtil.indexToId(index, CAPITALS);
        String name = next.length() < 3 ? next : PLACEHOLDER + index;
        return reserved.contains(name) ? globalName() : new ScopedName(name, false);
    }

    @Override
    public ScopedName getStaticFieldAlias(FieldReference field) {
        return globalName();
    }

    @Override
    public ScopedName getStaticMethodAlias(MethodReference method) {
        return globalName();
    }

    @Override
    public ScopedName getClassAlias(String className) {
        return globalName();
    }

    @Override
    public ScopedName getClassInitAlias(String className) {
        return globalName();
    }

    @Override
    public ScopedName getFunctionAlias(String name) {
        return globalName();
    }

    @Override
    public String getAdditionalScopeName() {
        return globalName().name;
    }

    @Override
    public void reserveName(String name) {
        reserved.add(name);
    }
}
