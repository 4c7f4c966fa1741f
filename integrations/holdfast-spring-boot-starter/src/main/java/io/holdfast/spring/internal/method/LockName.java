package io.holdfast.spring.internal.method;

import io.holdfast.kv.InvalidArgumentException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.common.LiteralExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/**
 * A lock name with expressions. Rejects values that would not identify the same lock everywhere.
 */
public final class LockName {
  private static final DefaultParameterNameDiscoverer PARAMETERS =
      new DefaultParameterNameDiscoverer();
  private static final Pattern BARE_VARIABLE = Pattern.compile("#\\p{Alpha}");

  /** The default text of an object or array within another value, such as a record or a proxy. */
  private static final Pattern IDENTITY =
      Pattern.compile("(\\.[A-Z][\\w$]*;?|\\[[ZBCSIJFD])@[0-9a-f]{5,8}(?![\\w.-])");

  private final Method method;
  private final List<Expression> parts;

  LockName(Method method, String template) {
    this.method = method;
    Expression parsed =
        new SpelExpressionParser().parseExpression(template, ParserContext.TEMPLATE_EXPRESSION);
    parts =
        parsed instanceof CompositeStringExpression composite
            ? List.of(composite.getExpressions())
            : List.of(parsed);
    if (template.isEmpty()
        || parts.stream()
            .anyMatch(part ->
                part instanceof LiteralExpression
                    && BARE_VARIABLE.matcher(part.getExpressionString()).find())) {
      throw new IllegalArgumentException(
          "'" + template + "' is not a name such as \"order:#{#id}\"");
    }
    for (Expression part : parts) {
      if (part instanceof SpelExpression expression) {
        checkVariables(expression.getAST());
      }
    }
  }

  private void checkVariables(SpelNode node) {
    if (node instanceof VariableReference) {
      String variable = node.toStringAST().substring(1);
      String[] found = PARAMETERS.getParameterNames(method);
      List<String> names = found == null ? List.of() : List.of(found);
      boolean known =
          names.contains(variable) || variable.equals("root") || variable.equals("this");
      for (int i = 0; i < method.getParameterCount(); i++) {
        known |= variable.equals("p" + i) || variable.equals("a" + i);
      }
      if (!known) {
        throw new IllegalArgumentException(
            "#"
                + variable
                + " is unknown; "
                + (found == null ? "compile with -parameters" : "the parameters are " + names));
      }
    }
    for (int i = 0; i < node.getChildCount(); i++) {
      checkVariables(node.getChild(i));
    }
  }

  String evaluate(MethodInvocation call, BeanFactory beans) {
    var context =
        new MethodBasedEvaluationContext(call.getThis(), method, call.getArguments(), PARAMETERS);
    context.setBeanResolver(new BeanFactoryResolver(beans));
    var name = new StringBuilder();
    for (Expression part : parts) {
      Object value = part.getValue(context);
      String what = "'" + part.getExpressionString() + "' in the lock name of " + method.getName();
      if (value == null) {
        throw new InvalidArgumentException(what + " is null: check the argument");
      }
      name.append(textOf(value, what));
    }
    return name.toString();
  }

  /** Returns the text of a value, unless it depends on object identity or iteration order. */
  public static String textOf(Object value, String what) {
    String text = value.toString();
    if (value instanceof Set
        || value instanceof Map
        || text.startsWith(value.getClass().getName() + "@")
        || (!(value instanceof CharSequence) && IDENTITY.matcher(text).find())) {
      throw new InvalidArgumentException(
          "%s is a %s, whose text can differ between processes: use its ID"
              .formatted(what, value.getClass().getSimpleName()));
    }
    return text;
  }
}
