package org.waggle.common.spi;

import java.io.File;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.waggle.common.storage.UserEnvironment;

/** Finds and replaces the files and models that components declare with {@link Resource}, however deeply wrapped. */
public final class Resources {
    private Resources() {}

    /**
     * One file or model.
     *
     * @param key its path in the recipe, such as {@code rewards.brief.file} or {@code environment.command[1]}
     * @param value as the recipe has it; never empty
     * @param owners the components around it by their paths, the outermost first
     */
    public record Declared(String key, Resource.Kind kind, String value, List<Map.Entry<String, Object>> owners) {
        public Declared {
            owners = List.copyOf(owners);
        }

        /** Returns the component that declares this resource. */
        public Object owner() {
            return owners.get(owners.size() - 1).getValue();
        }

        /** Returns whether this resource is a command's executable, rather than one of its arguments. */
        public boolean isProgram() {
            return kind == Resource.Kind.COMMAND && (key.endsWith("[0]") || !key.endsWith("]"));
        }

        /**
         * Returns whether the value names a file or folder on this machine. A command's argument must also look like a
         * path, since a bare word such as {@code run} may be a subcommand. Absolute folders in a command, such as
         * {@code /tmp}, do not count, since each machine has its own.
         */
        public boolean isLocalFile() {
            File file = UserEnvironment.current().file(value);
            if (kind != Resource.Kind.COMMAND) {
                return !value.isEmpty() && file.exists();
            }
            return file.isFile()
                    ? value.contains("/") || (value.contains(".") && !isProgram())
                    : file.isDirectory() && value.contains("/") && !new File(value).isAbsolute();
        }
    }

    /** Returns a class's resource keys, in kebab-case, with their kinds; empty unless the class is a record. */
    public static Map<String, Resource.Kind> keys(Class<?> component) {
        Map<String, Resource.Kind> keys = new LinkedHashMap<>();
        ResourceWalk.annotations(component).forEach((key, resource) -> keys.put(key, resource.value()));
        return keys;
    }

    /** Returns the resources declared in a recipe, or in any record, map or list of components, in key order. */
    public static List<Declared> of(Object root) {
        List<Declared> found = new ArrayList<>();
        replace(root, declared -> {
            found.add(declared);
            return declared.value();
        });
        return found;
    }

    /** As {@link #of(Object)}, for one kind. */
    public static List<Declared> of(Object root, Resource.Kind kind) {
        return of(root).stream().filter(declared -> declared.kind() == kind).toList();
    }

    /** Returns a record, {@code Map} or {@code List} with each declared value replaced; unchanged parts are shared. */
    @SuppressWarnings("unchecked") // The walk keeps the type of a record.
    public static <T> T replace(T root, Function<Declared, String> replacement) {
        return (T) new ResourceWalk("", List.of(), replacement).visit(root);
    }
}
