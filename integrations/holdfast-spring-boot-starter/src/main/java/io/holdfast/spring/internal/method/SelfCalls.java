package io.holdfast.spring.internal.method;

import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.DistributedLock.Mode;
import io.holdfast.spring.LeaderOnly;
import io.holdfast.spring.internal.bytecode.OwnCalls;
import io.holdfast.spring.internal.bytecode.OwnCalls.Call;
import io.holdfast.spring.internal.bytecode.OwnCalls.Code;
import io.holdfast.spring.internal.bytecode.OwnCalls.Kind;
import io.holdfast.spring.internal.store.SetupException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.Type;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Refuses a bean that calls an annotated method on {@code this}, which bypasses the proxy, unless
 * the caller has the same protection.
 */
final class SelfCalls {
  private static final Pattern VARIABLE = Pattern.compile("#(\\p{javaJavaIdentifierPart}+)");

  /**
   * What an annotation gives a method.
   *
   * @param mode null for leadership
   * @param name the lock's name, without the names of parameters
   * @param variables the local variable of each parameter in the name
   */
  private record Protection(
      @Nullable Mode mode, String name, List<Integer> variables, boolean fenced) {
    boolean includes(Protection needed) {
      return (mode == needed.mode || (mode == Mode.WRITE && needed.mode == Mode.READ))
          && name.equals(needed.name)
          && variables.equals(needed.variables)
          && (fenced || !needed.fenced);
    }

    /** Returns this protection of a callee in its caller's terms. */
    Protection before(Call call) {
      return new Protection(mode, name, variables.stream().map(call::originOf).toList(), fenced);
    }
  }

  private record Question(Code code, Protection needed) {}

  /** By the signature of the method that the proxy intercepts. */
  private final Map<String, List<Protection>> protections;

  private final List<Call> calls;
  private final boolean subclassProxy;

  private SelfCalls(
      Class<?> bean, Map<String, List<Protection>> protections, boolean subclassProxy) {
    this.protections = protections;
    this.calls = OwnCalls.of(bean);
    this.subclassProxy = subclassProxy;
  }

  static void check(Class<?> bean, List<Method> methods, boolean subclassProxy) {
    var protections = new HashMap<String, List<Protection>>();
    for (Method method : methods) {
      List<Protection> given = protectionsOf(method);
      if (!given.isEmpty()) {
        protections.put(method.getName() + Type.getMethodDescriptor(method), given);
      }
    }
    if (!protections.isEmpty()) {
      new SelfCalls(bean, protections, subclassProxy).check(bean);
    }
  }

  private void check(Class<?> bean) {
    for (Call call : calls) {
      for (Protection needed : protectionsOf(call.callee())) {
        Optional<Code> origin = unprotectedOrigin(call, needed, new HashSet<>());
        if (origin.isPresent()) {
          throw new SetupException(
              "In %s, %s calls %s on this. That bypasses the proxy, so it would run unprotected."
                  .formatted(bean.getName(), origin.get().name(), call.callee().name()),
              "Move the annotated method to another bean. If the caller already has the lock, give"
                  + " it the same annotation and pass its parameters on, or call a method without one.");
        }
      }
    }
  }

  /** Follows a call backwards, to code that can run without a protection. */
  private Optional<Code> unprotectedOrigin(Call call, Protection ofCallee, Set<Question> asked) {
    Code caller = call.caller();
    Protection needed = ofCallee.before(call);
    if (!asked.add(new Question(caller, needed))
        || protectionsOf(caller).stream().anyMatch(given -> given.includes(needed))) {
      return Optional.empty();
    }
    List<Call> incoming = calls.stream().filter(each -> each.callee().equals(caller)).toList();
    boolean calledFromOutside =
        switch (caller.kind()) {
          case ENTRY -> true;
          case FINAL_ENTRY -> !subclassProxy;
          case PRIVATE -> incoming.isEmpty();
          case NESTED -> false;
        };
    return calledFromOutside
        ? Optional.of(caller)
        : incoming.stream()
            .flatMap(each -> unprotectedOrigin(each, needed, asked).stream())
            .findFirst();
  }

  private List<Protection> protectionsOf(Code code) {
    return code.kind() == Kind.ENTRY
        ? protections.getOrDefault(code.signature(), List.of())
        : List.of();
  }

  private static List<Protection> protectionsOf(Method method) {
    var given = new ArrayList<Protection>();
    var lock = AnnotatedElementUtils.findMergedAnnotation(method, DistributedLock.class);
    if (lock != null) {
      var variables = new ArrayList<Integer>();
      String name =
          VARIABLE
              .matcher(lock.name())
              .replaceAll(found -> {
                int variable = variableOf(method, found.group(1));
                return variable != OwnCalls.UNKNOWN && variables.add(variable) ? "#" : "$0";
              });
      given.add(new Protection(lock.mode(), name, variables, lock.fenced()));
    }
    var leader = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
    if (leader != null) {
      given.add(new Protection(null, "", List.of(), leader.fenced()));
    }
    return given;
  }

  /** Returns the local variable of the parameter that an expression names. */
  private static int variableOf(Method method, String parameter) {
    String[] names = new DefaultParameterNameDiscoverer().getParameterNames(method);
    Type[] types = Type.getArgumentTypes(method);
    int variable = 1;
    for (int i = 0; i < types.length; i++) {
      if (parameter.equals("p" + i)
          || parameter.equals("a" + i)
          || (names != null && parameter.equals(names[i]))) {
        return variable;
      }
      variable += types[i].getSize();
    }
    return OwnCalls.UNKNOWN;
  }
}
