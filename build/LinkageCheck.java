import java.io.File;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipFile;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;

/**
 * Checks that every library method and field that Holdfast refers to exists on a Spring
 * application's class path. A run finds a missing one only on the paths that it takes.
 */
final class LinkageCheck {
  /** The constant pool tags of field, method and interface method references. */
  private static final Set<Integer> REFERENCES = Set.of(9, 10, 11);

  /** The JDK, Holdfast itself, optional libraries, and a call that has a fallback. */
  private static final String EXEMPT =
      "(\\[|java|io/holdfast/|reactor/|io/r2dbc/|net/javacrumbs/|org/springframework/(transaction|integration|r2dbc)/"
          + "|org/reactivestreams/|org/springframework/boot/(actuate/)?health/|.*CircuitBreakerConfig.Builder.clock).*";

  private static final Map<String, Set<String>> MEMBERS = new HashMap<>();

  public static void main(String[] args) throws IOException {
    var missing = new TreeSet<String>();
    int classes = 0;
    for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
      try (var jar = new ZipFile(path)) {
        for (var entry : Collections.list(jar.entries())) {
          if (entry.getName().startsWith("io/holdfast/") && entry.getName().endsWith(".class")) {
            check(new ClassReader(jar.getInputStream(entry)), missing);
            classes++;
          }
        }
      }
    }
    missing.forEach(System.out::println);
    System.out.println(classes + " classes have " + missing.size() + " unresolved references");
    System.exit(classes > 0 && missing.isEmpty() ? 0 : 1);
  }

  private static void check(ClassReader type, Set<String> missing) throws IOException {
    char[] buffer = new char[type.getMaxStringLength()];
    for (int i = 1; i < type.getItemCount(); i++) {
      int item = type.getItem(i);
      if (item > 0 && REFERENCES.contains(type.readByte(item - 1))) {
        String owner = type.readClass(item, buffer);
        int name = type.getItem(type.readUnsignedShort(item + 2));
        String member = type.readUTF8(name, buffer) + type.readUTF8(name + 2, buffer);
        if (!members(owner).contains(member) && !(owner + "." + member).matches(EXEMPT)) {
          missing.add(type.getClassName() + " needs " + owner + "." + member);
        }
      }
    }
  }

  /** Returns the declared and inherited members of a class, or none if it is missing. */
  private static Set<String> members(String name) throws IOException {
    if (MEMBERS.containsKey(name)) {
      return MEMBERS.get(name);
    }
    var members = new HashSet<String>();
    MEMBERS.put(name, members);
    try (var in = ClassLoader.getSystemResourceAsStream(name + ".class")) {
      if (in != null) {
        var type = new ClassReader(in);
        members.addAll(members(type.getSuperName()));
        for (String parent : type.getInterfaces()) {
          members.addAll(members(parent));
        }
        members.removeIf(member -> member.startsWith("<init>"));
        type.accept(collector(members), ClassReader.SKIP_CODE);
      }
    }
    return members;
  }

  private static ClassVisitor collector(Set<String> members) {
    return new ClassVisitor(Opcodes.ASM9) {
      @Override
      public FieldVisitor visitField(
          int access, String name, String descriptor, String signature, Object value) {
        members.add(name + descriptor);
        return null;
      }

      @Override
      public MethodVisitor visitMethod(
          int access, String name, String descriptor, String signature, String[] exceptions) {
        members.add(name + descriptor);
        return null;
      }
    };
  }
}
