package io.holdfast.spring.internal.bytecode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/**
 * Follows, in one pass over a method, which local variable each slot of the operand stack was
 * loaded from. It needs expanded frames, which give the depth after a jump.
 */
abstract class OperandStack extends MethodVisitor {
  /** The origin of a computed value. */
  static final int UNKNOWN = -1;

  private final List<Integer> slots = new ArrayList<>();

  /** The stacks with which earlier instructions jump to each label. */
  private final Map<Label, List<Integer>> jumps = new HashMap<>();

  /** The variables that hold the object itself. Around some switches, javac saves the stack. */
  private final Map<Integer, Integer> copies = new HashMap<>();

  private boolean fallsThrough = true;

  /** The origin of all values of each local variable. A parameter begins as its own origin. */
  private final Map<Integer, Integer> sources = new HashMap<>();

  OperandStack(String descriptor) {
    super(SpringAsmInfo.ASM_VERSION);
    IntStream.rangeClosed(0, argumentSlots(descriptor)).forEach(each -> sources.put(each, each));
  }

  /** Returns the unchanged parameter that an origin is or copies. Valid at the method's end. */
  final int parameterOf(int origin) {
    int source = sources.getOrDefault(origin, UNKNOWN);
    return sources.getOrDefault(source, UNKNOWN) == source ? source : UNKNOWN;
  }

  /** Removes slots, and returns their origins, the deepest first. */
  final List<Integer> pop(int count) {
    // A class file for Java 5 has no frames, so the depth can be wrong.
    resize(Math.max(slots.size(), count));
    var top = slots.subList(slots.size() - count, slots.size());
    var origins = List.copyOf(top);
    top.clear();
    return origins;
  }

  final void push(int origin, int size) {
    for (int i = 0; i < size; i++) {
      slots.add(origin);
    }
  }

  private void compute(int operands, int results) {
    var _ = pop(operands);
    push(UNKNOWN, results);
  }

  private void resize(int depth) {
    push(UNKNOWN, depth - slots.size());
    slots.subList(depth, slots.size()).clear();
  }

  private void jump(Label target) {
    jumps.merge(target, List.copyOf(slots), this::merge);
  }

  private void endBranch() {
    slots.clear();
    fallsThrough = false;
  }

  private List<Integer> merge(List<Integer> one, List<Integer> other) {
    return IntStream.range(0, Math.min(one.size(), other.size()))
        .mapToObj(i -> either(one.get(i), other.get(i)))
        .toList();
  }

  /** A value is a parameter only on all paths, but the object itself on any. */
  private int either(int one, int other) {
    return one == other || isSelf(one) ? one : isSelf(other) ? other : UNKNOWN;
  }

  @Override
  public void visitLabel(Label label) {
    if (fallsThrough) {
      jump(label);
    }
    slots.clear();
    slots.addAll(jumps.getOrDefault(label, List.of()));
    fallsThrough = true;
  }

  @Override
  public void visitFrame(int type, int locals, Object[] local, int values, Object[] stack) {
    int depth = 0;
    for (int i = 0; i < values; i++) {
      depth += Opcodes.LONG.equals(stack[i]) || Opcodes.DOUBLE.equals(stack[i]) ? 2 : 1;
    }
    resize(depth);
  }

  @Override
  public void visitInsn(int opcode) {
    // In these groups of the instruction set, the variants for long and double have odd opcodes.
    int width = 1 + opcode % 2;
    if (opcode == Opcodes.DUP) {
      push(pop(1).get(0), 2);
    } else if (opcode >= Opcodes.IADD && opcode <= Opcodes.DREM) {
      compute(2 * width, width);
    } else if (opcode >= Opcodes.INEG && opcode <= Opcodes.DNEG) {
      compute(width, width);
    } else if (opcode >= Opcodes.ISHL && opcode <= Opcodes.LUSHR) {
      compute(width + 1, width);
    } else if (opcode >= Opcodes.IAND && opcode <= Opcodes.LXOR) {
      compute(2 * width, width);
    } else if (opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) {
      endBranch();
    } else {
      visitIrregular(opcode);
    }
  }

  private void visitIrregular(int opcode) {
    switch (opcode) {
      case Opcodes.NOP -> {}
      case Opcodes.LCONST_0, Opcodes.LCONST_1, Opcodes.DCONST_0, Opcodes.DCONST_1 -> compute(0, 2);
      case Opcodes.POP, Opcodes.MONITORENTER, Opcodes.MONITOREXIT -> compute(1, 0);
      case Opcodes.POP2 -> compute(2, 0);
      case Opcodes.I2F, Opcodes.F2I, Opcodes.I2B, Opcodes.I2C, Opcodes.I2S, Opcodes.ARRAYLENGTH ->
          compute(1, 1);
      case Opcodes.I2L, Opcodes.I2D, Opcodes.F2L, Opcodes.F2D -> compute(1, 2);
      case Opcodes.L2I, Opcodes.L2F, Opcodes.D2I, Opcodes.D2F, Opcodes.FCMPL, Opcodes.FCMPG ->
          compute(2, 1);
      case Opcodes.IALOAD,
          Opcodes.FALOAD,
          Opcodes.AALOAD,
          Opcodes.BALOAD,
          Opcodes.CALOAD,
          Opcodes.SALOAD ->
          compute(2, 1);
      case Opcodes.LALOAD, Opcodes.DALOAD, Opcodes.L2D, Opcodes.D2L, Opcodes.SWAP -> compute(2, 2);
      case Opcodes.IASTORE,
          Opcodes.FASTORE,
          Opcodes.AASTORE,
          Opcodes.BASTORE,
          Opcodes.CASTORE,
          Opcodes.SASTORE ->
          compute(3, 0);
      case Opcodes.LASTORE, Opcodes.DASTORE -> compute(4, 0);
      case Opcodes.LCMP, Opcodes.DCMPL, Opcodes.DCMPG -> compute(4, 1);
      case Opcodes.DUP_X1 -> compute(2, 3);
      case Opcodes.DUP_X2 -> compute(3, 4);
      case Opcodes.DUP2 -> compute(2, 4);
      case Opcodes.DUP2_X1 -> compute(3, 5);
      case Opcodes.DUP2_X2 -> compute(4, 6);
      case Opcodes.ATHROW -> endBranch();
      default -> compute(0, 1); // The remaining constants.
    }
  }

  @Override
  public void visitVarInsn(int opcode, int variable) {
    switch (opcode) {
      case Opcodes.ILOAD, Opcodes.FLOAD -> push(variable, 1);
      case Opcodes.ALOAD -> push(copies.getOrDefault(variable, variable), 1);
      case Opcodes.LLOAD, Opcodes.DLOAD -> push(variable, 2);
      default -> {
        int origin = pop(opcode == Opcodes.LSTORE || opcode == Opcodes.DSTORE ? 2 : 1).get(0);
        sources.merge(variable, origin, (one, other) -> one.equals(other) ? one : UNKNOWN);
        copies.put(variable, isSelf(origin) ? origin : variable);
      }
    }
  }

  @Override
  public void visitIincInsn(int variable, int increment) {
    sources.put(variable, UNKNOWN);
  }

  @Override
  public void visitIntInsn(int opcode, int operand) {
    compute(opcode == Opcodes.NEWARRAY ? 1 : 0, 1);
  }

  @Override
  public void visitTypeInsn(int opcode, String type) {
    if (opcode != Opcodes.CHECKCAST) {
      compute(opcode == Opcodes.NEW ? 0 : 1, 1);
    }
  }

  @Override
  public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
    int size = Type.getType(descriptor).getSize();
    int object = opcode == Opcodes.GETFIELD || opcode == Opcodes.PUTFIELD ? 1 : 0;
    boolean reads = opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC;
    compute(object + (reads ? 0 : size), reads ? size : 0);
  }

  @Override
  public void visitJumpInsn(int opcode, Label target) {
    boolean compares = opcode >= Opcodes.IF_ICMPEQ && opcode <= Opcodes.IF_ACMPNE;
    compute(compares ? 2 : opcode == Opcodes.GOTO ? 0 : 1, 0);
    jump(target);
    if (opcode == Opcodes.GOTO) {
      endBranch();
    }
  }

  @Override
  public void visitLdcInsn(Object value) {
    compute(0, value instanceof Long || value instanceof Double ? 2 : 1);
  }

  @Override
  public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... targets) {
    visitSwitch(otherwise, targets);
  }

  @Override
  public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] targets) {
    visitSwitch(otherwise, targets);
  }

  private void visitSwitch(Label otherwise, Label[] targets) {
    compute(1, 0);
    jump(otherwise);
    for (Label target : targets) {
      jump(target);
    }
    endBranch();
  }

  @Override
  public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
    compute(dimensions, 1);
  }

  @Override
  public final void visitMethodInsn(
      int opcode, String owner, String name, String descriptor, boolean isInterface) {
    var operands = pop(argumentSlots(descriptor) + (opcode == Opcodes.INVOKESTATIC ? 0 : 1));
    boolean boxes = owner.startsWith("java/lang/") && name.matches("valueOf|(int|long)Value");
    push(boxes ? operands.get(0) : UNKNOWN, Type.getReturnType(descriptor).getSize());
    called(owner, name + descriptor, opcode == Opcodes.INVOKESPECIAL, operands);
  }

  @Override
  public final void visitInvokeDynamicInsn(
      String name, String descriptor, Handle bootstrap, Object... arguments) {
    var captured = pop(argumentSlots(descriptor));
    push(UNKNOWN, Type.getReturnType(descriptor).getSize());
    for (Object argument : arguments) {
      if (argument instanceof Handle target) {
        boolean exact = target.getTag() == Opcodes.H_INVOKESPECIAL;
        called(target.getOwner(), target.getName() + target.getDesc(), exact, captured);
      }
    }
  }

  private static int argumentSlots(String descriptor) {
    return (Type.getArgumentsAndReturnSizes(descriptor) >> 2) - 1;
  }

  /** Returns whether an origin is the object whose calls are of interest. */
  abstract boolean isSelf(int origin);

  /**
   * Reports a call, a lambda or a method reference.
   *
   * @param exact whether it ignores overriding methods
   * @param operands the origins of the callee's first local variables
   */
  abstract void called(String owner, String signature, boolean exact, List<Integer> operands);
}
