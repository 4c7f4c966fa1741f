package io.holdfast.spring.internal.bytecode;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * The calls that an object makes on {@code this}: in the methods of its class and supertypes, in
 * their lambdas and in their inner classes.
 */
public final class OwnCalls {
  /** The origin of a value that is no unchanged parameter of the caller. */
  public static final int UNKNOWN = OperandStack.UNKNOWN;

  private static final int THIS = 0;

  /** How code can be reached. */
  public enum Kind {
    /** Other objects can call it. */
    ENTRY,
    /** Like {@link #ENTRY}, but a subclass's proxy runs it on itself, and not on its target. */
    FINAL_ENTRY,
    /** Only the object calls it: a lambda, a bridge, an inner class or an overridden method. */
    NESTED,
    /** Only the object calls it, or a framework by reflection. */
    PRIVATE
  }

  /** A method, or all methods of an inner class, which then has an empty signature. */
  public record Code(String owner, String signature, Kind kind) {
    /** Returns a name for messages. */
    public String name() {
      String type = owner.substring(owner.lastIndexOf('/') + 1);
      return signature.isEmpty()
          ? type
          : type + "." + signature.substring(0, signature.indexOf('('));
    }
  }

  /** A call, with the caller's local variable for each of the callee's first ones. */
  public record Call(Code caller, Code callee, List<Integer> origins) {
    public int originOf(int variable) {
      return variable >= 0 && variable < origins.size() ? origins.get(variable) : UNKNOWN;
    }
  }

  private record Site(
      Code caller, String owner, String signature, boolean exact, List<Integer> origins) {}

  private final Set<String> types = new HashSet<>();

  /** In the order in which the JVM looks for a method. */
  private final List<Code> code = new ArrayList<>();

  private final List<Site> sites = new ArrayList<>();

  private OwnCalls() {}

  /** Reads the class files of a type. The JDK's classes and generated ones are left out. */
  public static List<Call> of(Class<?> type) {
    List<Class<?>> supertypes =
        Stream.concat(
                Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass),
                ClassUtils.getAllInterfacesForClassAsSet(type).stream())
            .toList();
    var found = new OwnCalls();
    supertypes.forEach(each -> found.types.add(Type.getInternalName(each)));
    for (Class<?> each : supertypes) {
      if (each.getClassLoader() != null) {
        found.read(each, Type.getInternalName(each), false);
      }
    }
    return found.sites.stream().flatMap(found::resolve).toList();
  }

  private Stream<Call> resolve(Site site) {
    List<Code> candidates =
        code.stream().filter(each -> each.signature.equals(site.signature)).toList();
    Stream<Code> declared =
        candidates.stream()
            .filter(each -> each.owner.equals(site.owner))
            .filter(
                each -> site.exact || each.kind == Kind.PRIVATE || each.signature.contains("$"));
    Stream<Code> inherited =
        candidates.stream()
            .filter(each -> !site.signature.isEmpty())
            .filter(each -> !site.exact || each.kind == Kind.NESTED);
    return Stream.concat(declared, inherited)
        .limit(1)
        .map(callee -> new Call(site.caller, callee, site.origins));
  }

  private void read(Class<?> neighbor, String name, boolean inner) {
    try (InputStream file = neighbor.getResourceAsStream("/" + name + ".class")) {
      if (file != null) {
        new ClassReader(file)
            .accept(
                new Reader(neighbor, name, inner),
                ClassReader.SKIP_DEBUG | ClassReader.EXPAND_FRAMES);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read class " + name, e);
    }
  }

  private final class Reader extends ClassVisitor {
    private final Class<?> neighbor;
    private final String owner;

    /** Null unless this is an inner class. */
    private final @Nullable Code whole;

    Reader(Class<?> neighbor, String owner, boolean inner) {
      super(SpringAsmInfo.ASM_VERSION);
      this.neighbor = neighbor;
      this.owner = owner;
      this.whole = inner ? new Code(owner, "", Kind.NESTED) : null;
      if (whole != null) {
        code.add(whole);
      }
    }

    @Override
    public void visitInnerClass(
        String name, @Nullable String outer, @Nullable String simple, int access) {
      if (name.startsWith(owner + "$")
          && (access & Opcodes.ACC_STATIC) == 0
          && code.stream().noneMatch(each -> each.owner.equals(name))) {
        read(neighbor, name, true);
      }
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
        int access,
        String name,
        String descriptor,
        @Nullable String generic,
        String @Nullable [] thrown) {
      if ((access & Opcodes.ACC_STATIC) != 0) {
        return null;
      }
      if (whole != null) {
        return new Body(whole, descriptor, false);
      }
      var method = new Code(owner, name + descriptor, kindOf(access, name + descriptor));
      code.add(method);
      return new Body(method, descriptor, (access & Opcodes.ACC_BRIDGE) != 0);
    }

    private Kind kindOf(int access, String signature) {
      if ((access & Opcodes.ACC_SYNTHETIC) != 0) {
        return Kind.NESTED;
      } else if ((access & Opcodes.ACC_PRIVATE) != 0) {
        return Kind.PRIVATE;
      } else if (code.stream().anyMatch(each -> each.signature.equals(signature))) {
        return Kind.NESTED;
      }
      return (access & Opcodes.ACC_FINAL) != 0 ? Kind.FINAL_ENTRY : Kind.ENTRY;
    }
  }

  private final class Body extends OperandStack {
    /** The origin of the enclosing object, in an inner class. */
    private static final int OUTER = -2;

    private final Code caller;
    private final boolean inner;
    private final boolean bridge;
    private final List<Site> found = new ArrayList<>();

    Body(Code caller, String descriptor, boolean bridge) {
      super(descriptor);
      this.bridge = bridge;
      this.caller = caller;
      this.inner = caller.signature.isEmpty();
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      if (inner && opcode == Opcodes.GETFIELD && name.startsWith("this$")) {
        int object = pop(1).get(0);
        push(object == THIS || object == OUTER ? OUTER : UNKNOWN, 1);
      } else {
        super.visitFieldInsn(opcode, owner, name, descriptor);
      }
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
      super.visitTypeInsn(opcode, type);
      if (opcode == Opcodes.NEW) {
        found.add(new Site(caller, type, "", true, List.of()));
      }
    }

    @Override
    boolean isSelf(int origin) {
      return origin == (inner ? OUTER : THIS);
    }

    @Override
    void called(String owner, String signature, boolean exact, List<Integer> operands) {
      if (bridge && exact && signature.equals(caller.signature)) {
        // This bridge only makes the method of a package-private superclass public.
        code.remove(caller);
      } else if (types.contains(owner) && !operands.isEmpty() && isSelf(operands.get(0))) {
        found.add(new Site(caller, owner, signature, exact, inner ? List.of() : operands));
      }
    }

    @Override
    public void visitEnd() {
      for (Site site : found) {
        var origins = site.origins.stream().map(this::parameterOf);
        sites.add(new Site(caller, site.owner, site.signature, site.exact, origins.toList()));
      }
    }
  }
}
