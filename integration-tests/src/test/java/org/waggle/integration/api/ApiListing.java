package org.waggle.integration.api;

import static java.util.stream.Collectors.joining;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.URL;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.ClassFile;
import javassist.bytecode.FieldInfo;
import javassist.bytecode.MethodInfo;

/**
 * The signatures of public classes as text, which stands in for a release's jar. japicmp compares only jars, and a
 * shallow clone cannot build an old one.
 *
 * @param text a paragraph per class. Its first line is {@code NAME FLAGS SUPERCLASS INTERFACE…}, and each member has a
 *     line {@code NAME FLAGS DESCRIPTOR}. Flags are the class file's, in hexadecimal.
 */
record ApiListing(String text) {
    /** Lists the public and protected members of those class files that are public. */
    static ApiListing of(Collection<URL> classFiles) throws IOException {
        SortedMap<String, String> paragraphs = new TreeMap<>();
        for (URL file : classFiles) {
            try (DataInputStream in = new DataInputStream(file.openStream())) {
                ClassFile type = new ClassFile(in);
                if (isVisible(type.getAccessFlags())) {
                    paragraphs.put(type.getName(), paragraph(type));
                }
            }
        }
        return new ApiListing(String.join("\n", paragraphs.values()));
    }

    /** Returns a jar of classes that have these signatures and no code. */
    byte[] toJar() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes)) {
            for (String paragraph : text.split("(\r?\n){2}")) {
                ClassFile type =
                        classFile(paragraph.lines().map(line -> line.split(" ")).toList());
                jar.putNextEntry(new JarEntry(type.getName().replace('.', '/') + ".class"));
                type.write(new DataOutputStream(jar));
            }
        }
        return bytes.toByteArray();
    }

    private static String paragraph(ClassFile type) {
        Stream<String> fields = type.getFields().stream()
                .filter(field -> isVisible(field.getAccessFlags()))
                .map(field -> line(field.getName(), field.getAccessFlags(), field.getDescriptor()));
        Stream<String> methods = type.getMethods().stream()
                .filter(method -> isVisible(method.getAccessFlags()))
                .map(method -> line(method.getName(), method.getAccessFlags(), method.getDescriptor()));
        String supertypes = type.getSuperclass() + " " + String.join(" ", type.getInterfaces());
        return line(type.getName(), type.getAccessFlags(), supertypes.strip())
                + Stream.concat(fields, methods).sorted().collect(joining());
    }

    private static String line(String name, int flags, String rest) {
        return "%s %x %s\n".formatted(name, flags, rest);
    }

    private static boolean isVisible(int flags) {
        return AccessFlag.isPublic(flags) || AccessFlag.isProtected(flags);
    }

    private static ClassFile classFile(List<String[]> lines) {
        String[] head = lines.get(0);
        ClassFile type = new ClassFile(false, head[0], head[2]);
        type.setAccessFlags(Integer.parseInt(head[1], 16));
        type.setInterfaces(Arrays.copyOfRange(head, 3, head.length));
        for (String[] member : lines.subList(1, lines.size())) {
            int flags = Integer.parseInt(member[1], 16);
            if (member[2].startsWith("(")) {
                MethodInfo method = new MethodInfo(type.getConstPool(), member[0], member[2]);
                method.setAccessFlags(flags);
                type.addMethod2(method);
            } else {
                FieldInfo field = new FieldInfo(type.getConstPool(), member[0], member[2]);
                field.setAccessFlags(flags);
                type.addField2(field);
            }
        }
        return type;
    }
}
