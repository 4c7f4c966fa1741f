package io.holdfast.spring.internal.config;

import io.holdfast.config.internal.binding.SecretKeys;
import io.holdfast.kv.internal.logging.Printable;
import io.holdfast.spring.internal.store.SupportedBoot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.BoundPropertiesTrackingBindHandler;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.validation.FieldError;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;

/** Tries values on scratch instances of the {@code @ConfigurationProperties} beans. */
final class SettingsCheck {
  private static final String BEAN_VALIDATION =
      "org.springframework.validation.beanvalidation.OptionalValidatorFactoryBean";

  private static final Pattern QUOTED = Pattern.compile("'([^']+)'");

  /** A properties bean. One from a factory method has defaults that a scratch instance lacks. */
  record Target(String bean, ConfigurationPropertyName prefix, Class<?> type, boolean fromFactory) {
    boolean reads(String key) {
      var name = ConfigurationPropertyName.adapt(key, '.');
      return prefix.isAncestorOf(name);
    }
  }

  private final ConfigurableApplicationContext context;
  private final List<Target> targets = new ArrayList<>();
  private final Map<Target, Boolean> likeCopy = new ConcurrentHashMap<>();
  private final ConversionService conversion;
  private final SingletonSupplier<Validator> validator =
      SingletonSupplier.ofNullable(this::validator);

  SettingsCheck(ConfigurableApplicationContext context) {
    this.context = context;
    var beans = context.getBeanFactory();
    this.conversion = conversionOf(beans);
    for (String name : beans.getBeanDefinitionNames()) {
      var definition = beans.getBeanDefinition(name);
      Class<?> type = definition.isAbstract() ? null : beans.getType(name, false);
      var annotation =
          type == null
              ? null
              : beans.findAnnotationOnBean(name, ConfigurationProperties.class, false);
      if (type != null && annotation != null && !annotation.ignoreInvalidFields()) {
        targets.add(
            new Target(
                name,
                ConfigurationPropertyName.of(annotation.prefix()),
                ClassUtils.getUserClass(type),
                definition.getFactoryMethodName() != null));
      }
    }
  }

  /** Converts as Spring Boot does, so that no value is rejected that the real bean accepts. */
  private static ConversionService conversionOf(ListableBeanFactory beans) {
    String name = ConfigurableApplicationContext.CONVERSION_SERVICE_BEAN_NAME;
    if (beans.containsBean(name) && beans.isTypeMatch(name, ConversionService.class)) {
      return beans.getBean(name, ConversionService.class);
    }
    var standard = new ApplicationConversionService();
    try {
      ApplicationConversionService.addBeans(standard, beans, ConfigurationPropertiesBinding.VALUE);
    } catch (NoSuchMethodError beforeBoot35) {
      throw SupportedBoot.tooOld();
    }
    return standard;
  }

  List<Target> targets() {
    return targets;
  }

  /** Returns the reason for each bean that would not accept the values. */
  Map<Target, String> problems(BucketImport imported, Settings values) {
    return problems(imported, values, targets, name -> {});
  }

  /** Returns the names that the placeholders in a bean's values refer to. */
  Set<String> placeholders(BucketImport imported, Settings values, Target target) {
    var names = new TreeSet<String>();
    var _ = problems(imported, values, List.of(target), names::add);
    return names;
  }

  private Map<Target, String> problems(
      BucketImport imported, Settings values, List<Target> tried, Consumer<String> onPlaceholder) {
    TrialSources trial = imported.trial.with(context.getEnvironment(), values);
    var sources = trial.plain();
    var observed = new MutablePropertySources(sources);
    observed.addFirst(
        new PropertySource<>("placeholders") {
          @Override
          public @Nullable Object getProperty(String name) {
            onPlaceholder.accept(name);
            return null;
          }
        });
    var resolver = new PropertySourcesPlaceholdersResolver(observed);
    var binder = binder(trial.forBinding(), resolver);
    var problems = new LinkedHashMap<Target, String>();
    for (Target target : tried) {
      if (target.type.getName().startsWith("org.springframework.") && !values.isReadBy(target)) {
        continue;
      }
      try {
        if (target.fromFactory) {
          binder.bind(target.prefix, Bindable.of(target.type), handler(target));
        } else {
          var beans = context.getBeanFactory();
          // A validator that refuses the values in use needs more than a scratch instance has.
          boolean validates =
              OwnValidator.appliesTo(target, beans)
                  && isLikeItsCopy(target)
                  && OwnValidator.errors(target, freshInstance(target), beans).isEmpty();
          Object scratch =
              binder.bindOrCreate(target.prefix, Bindable.of(target.type), handler(target));
          List<String> errors = validates ? OwnValidator.errors(target, scratch, beans) : List.of();
          if (!errors.isEmpty()) {
            problems.put(target, String.join("; ", errors));
          }
        }
      } catch (BindException e) {
        // A bean with injected dependencies has no scratch instance.
        if (!(NestedExceptionUtils.getMostSpecificCause(e) instanceof NoSuchMethodException)) {
          problems.put(target, describe(e));
        }
      }
    }
    if (!problems.isEmpty()) {
      // A message may quote any secret, also one that was never in the bucket.
      List<String> secrets = Placeholders.secrets(sources);
      problems.replaceAll((target, why) -> SecretKeys.mask(why, secrets));
    }
    return problems;
  }

  /** The context's editors load resources such as {@code base64:}, as they do for the real bean. */
  private Binder binder(
      Iterable<ConfigurationPropertySource> sources, PropertySourcesPlaceholdersResolver resolver) {
    return new Binder(
        sources, resolver, conversion, context.getBeanFactory()::copyRegisteredEditorsTo);
  }

  /** Decided before the first change, after which a bean that needs a restart differs anyway. */
  private boolean isLikeItsCopy(Target target) {
    return likeCopy.computeIfAbsent(
        target,
        _ ->
            OwnValidator.isLike(
                context.getBeanFactory().getBean(target.bean), freshInstance(target)));
  }

  /** Returns an instance with the environment's values, or null if none can be created. */
  @Nullable Object freshInstance(Target target) {
    return freshInstance(target, property -> {});
  }

  /** Returns the environment's values that a new instance would read. */
  Map<ConfigurationPropertyName, Object> boundValues(Target target) {
    var values = new LinkedHashMap<ConfigurationPropertyName, Object>();
    var _ = freshInstance(target, each -> values.put(each.getName(), each.getValue()));
    return values;
  }

  private @Nullable Object freshInstance(Target target, Consumer<ConfigurationProperty> onBound) {
    var environment = context.getEnvironment();
    try {
      return binder(
              ConfigurationPropertySources.get(environment),
              new PropertySourcesPlaceholdersResolver(environment))
          .bindOrCreate(
              target.prefix,
              Bindable.of(target.type),
              new IgnoreTopLevelConverterNotFoundBindHandler(
                  new BoundPropertiesTrackingBindHandler(onBound)));
    } catch (BindException hasDependencies) {
      return null;
    }
  }

  private BindHandler handler(Target target) {
    BindHandler plain = new IgnoreTopLevelConverterNotFoundBindHandler();
    Validator constraints =
        !target.fromFactory && AnnotatedElementUtils.hasAnnotation(target.type, Validated.class)
            ? validator.get()
            : null;
    return constraints == null ? plain : new ValidationBindHandler(plain, constraints);
  }

  /** Created by name, because Bean Validation is optional. */
  private @Nullable Validator validator() {
    ClassLoader loader = context.getClassLoader();
    if (!ClassUtils.isPresent("jakarta.validation.Validator", loader)) {
      return null;
    }
    return (Validator)
        context
            .getAutowireCapableBeanFactory()
            .createBean(ClassUtils.resolveClassName(BEAN_VALIDATION, loader));
  }

  private static String describe(BindException failure) {
    Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
    if (cause instanceof BindValidationException invalid) {
      return invalid.getValidationErrors().getAllErrors().stream()
          .map(error ->
              "'"
                  + error.getObjectName()
                  + (error instanceof FieldError field ? "." + field.getField() : "")
                  + "' "
                  + error.getDefaultMessage())
          .sorted()
          .collect(Collectors.joining("; "));
    }
    return invalid(failure.getName().toString(), String.valueOf(Printable.message(cause)));
  }

  /** Returns whether a problem names a secret's key, or has had a secret masked. */
  static boolean concernsSecret(String problem) {
    return problem.contains(SecretKeys.HIDDEN)
        || QUOTED.matcher(problem).results().anyMatch(key -> SecretKeys.isSecret(key.group(1)));
  }

  /** Reports are stored and logged, so a message that may quote a secret is left out. */
  static String invalid(String key, String why) {
    return "'"
        + key
        + "' is invalid"
        + (SecretKeys.isSecret(key) ? "" : ": " + SecretKeys.mask(why));
  }
}
