package io.holdfast.repository;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.JavaModifier.PROTECTED;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.conditions.ArchConditions.onlyHaveDependenciesWhere;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.GeneralCodingRules;
import com.tngtech.archunit.library.dependencies.SliceRule;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.node.HoldfastNode;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Package dependency rules that the module POMs cannot express. */
@AnalyzeClasses(packages = "io.holdfast", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("extended")
class ArchitectureTest {
  private static final String ROOT = "io.holdfast.";
  private static final String RAFT = "io.holdfast.raft.internal.";
  private static final String[] FOREIGN = {
    "com.alipay.sofa..", "io.nats..", "io.netty..", "io.holdfast..internal.."
  };
  private static final String[] HANDED_TIME = {
    "io.holdfast.locks..",
    "io.holdfast.election..",
    "io.holdfast.config..",
    "io.holdfast.schedule..",
    "io.holdfast.shedlock.."
  };

  /** Whose internal packages each module may use, besides its own and those of kv-core. */
  private static final Map<String, Set<String>> SHARED_INTERNALS =
      Map.of(
          "election", Set.of("locks"),
          "schedule", Set.of("election", "locks"),
          "shedlock", Set.of("locks"),
          "spring", Set.of("config", "election", "locks", "net.remote", "raft", "schedule"),
          "junit", Set.of("net.server"),
          "node", Set.of("net", "net.server", "raft"),
          "console", Set.of("config", "election", "locks", "net", "net.server", "node", "schedule"),
          "cli",
              Set.of(
                  "config",
                  "console",
                  "election",
                  "locks",
                  "net",
                  "net.remote",
                  "net.server",
                  "node",
                  "raft",
                  "schedule"));

  /** The command line has no Java API, and the simulation is not published. */
  private static final DescribedPredicate<JavaClass> API =
      resideOutsideOfPackages("..internal..", "io.holdfast.cli..", "io.holdfast.simulation..")
          .and(resideInAPackage("io.holdfast.."))
          .as("are in an API package");

  private static final String[] CLIENT = {
    "io.holdfast.net.remote..", "io.holdfast.net.internal..", "io.holdfast.net.tls.."
  };

  @ArchTest
  static final ArchRule onlyServersUseTheStoresEngine =
      noClasses()
          .that(
              API.or(resideInAnyPackage(HANDED_TIME))
                  .or(resideInAnyPackage(CLIENT))
                  .or(resideInAnyPackage("io.holdfast.kv..", "io.holdfast.spring..")))
          .and()
          .resideOutsideOfPackage("io.holdfast.kv.internal.engine..")
          .and(not(belongToAnyOf(InMemoryStore.class, HoldfastNode.class)))
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.holdfast.kv.internal.engine..")
          .because("the API, the recipes and the client must work on any store");

  @ArchTest
  static final ArchRule jraftStaysInRaft =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.holdfast.raft..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("com.alipay.sofa..")
          .because("the consensus engine can be replaced as long as only one module knows it");

  @ArchTest
  static final ArchRule jnatsStaysInTheClient =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "io.holdfast.net.remote.internal..", "io.holdfast.cli.bench.jnats")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.nats..")
          .because(
              "a recipe talks to a store, never to a client library; only the bench measures one");

  @ArchTest
  static final ArchRule nettyStaysInTheServerAndThePeersLink =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "io.holdfast.net.server.internal..", "io.holdfast.raft.internal.link")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.netty..")
          .because("sockets are the business of the server and the link");

  @ArchTest
  static final ArchRule shedLockStaysInItsModule =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.holdfast.shedlock..", "io.holdfast.spring.internal")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("net.javacrumbs..")
          .because("whoever does not use ShedLock does not get it");

  @ArchTest
  static final ArchRule ourApiSpeaksOurTypes =
      classes()
          .that(API)
          .and(areOpenToUsers())
          .should(new NameNoForeignTypes())
          .because("a library named in a signature is one that users depend on");

  @ArchTest
  static final ArchRule everyLineGoesThroughLog =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.holdfast.kv.internal.logging", "io.holdfast.cli.bench..")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "org.slf4j.Logger|java.util.logging.Logger|java.lang.System.Logger"
                  + "|org.apache.commons.logging.Log|io.netty.util.internal.logging.InternalLogger")
          .because("any other logger can block or throw in the middle of a renewal or a commit");

  @ArchTest
  static final ArchRule librariesDoNotPrint =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.holdfast.cli..", "io.holdfast.simulation..")
          .should(GeneralCodingRules.ACCESS_STANDARD_STREAMS)
          .because("a standard stream can block");

  /** The shutdown hook is exempt because the JVM requires a thread for it. */
  @ArchTest
  static final ArchRule recipesAreHandedTimeAndThreads =
      noClasses()
          .that()
          .resideInAnyPackage(HANDED_TIME)
          .and()
          .doNotHaveSimpleName("ShutdownDrain")
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Instant.class, "now")
          .orShould()
          .callMethod(Thread.class, "sleep", long.class)
          .orShould()
          .callConstructorWhere(target(owner(assignableTo(Thread.class))))
          .because("a recipe that reads a clock by itself cannot be tested in virtual time");

  @ArchTest
  static final ArchRule optionsAreRefusedInOneWay =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.holdfast.cli..")
          .and()
          .haveNameMatching(".*(Options|Limits|Config|Rules)(\\$Builder)?")
          .should()
          .callConstructorWhere(target(owner(assignableTo(IllegalArgumentException.class))))
          .because("a caller catches one family: HoldfastException, here InvalidArgumentException");

  /**
   * An API package uses the internal classes that implement it. All other references go one way.
   */
  @ArchTest
  static void packagesDependOneWay(JavaClasses classes) {
    SliceRule rule = slices().matching("io.holdfast.(**)").should().beFreeOfCycles();
    for (String owner : classes.stream().map(ArchitectureTest::ownerOf).distinct().toList()) {
      if (!owner.isEmpty()) {
        rule =
            rule.ignoreDependency(resideInAPackage(owner), resideInAPackage(owner + ".internal.."));
      }
    }
    rule.because("a layer must be understandable without the layers above it").check(classes);
  }

  /** With the previous rule, no other circle of classes can cross packages. */
  @ArchTest
  static void onlyStaticFactoriesFormCircles(JavaClasses classes) {
    assertEquals(List.of(), new Circles(classes, API).shortestOfEach());
  }

  /** The layers of {@code docs/contributing/architecture.md}. */
  @ArchTest
  static final ArchRule raftLayersDependDownwards =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("store")
          .definedBy(RAFT + "store")
          .layer("startup")
          .definedBy(RAFT + "startup")
          .layer("node")
          .definedBy(RAFT + "[node|apply|read|disk|history|options|listener]")
          .layer("write")
          .definedBy(RAFT + "write")
          .layer("cluster")
          .definedBy(RAFT + "cluster")
          .layer("engine")
          .definedBy(RAFT + "engine..")
          .layer("storage")
          .definedBy(RAFT + "storage..")
          .layer("link")
          .definedBy(RAFT + "link")
          .whereLayer("store")
          .mayNotBeAccessedByAnyLayer()
          .whereLayer("startup")
          .mayOnlyBeAccessedByLayers("store")
          .whereLayer("write")
          .mayOnlyAccessLayers("engine", "storage", "link")
          .whereLayer("cluster")
          .mayOnlyAccessLayers("engine", "storage", "link")
          .whereLayer("engine")
          .mayOnlyAccessLayers("storage", "link")
          .whereLayer("storage")
          .mayNotAccessAnyLayer()
          .whereLayer("link")
          .mayNotAccessAnyLayer();

  @ArchTest
  static final ArchRule modulesUseOnlyListedInternals =
      classes()
          .should(
              onlyHaveDependenciesWhere(
                  DescribedPredicate.describe(
                      "internal classes of other modules are listed", ArchitectureTest::isListed)))
          .because("internal classes may change, so their users must be known");

  /** The compiler checks this only for users that have a module descriptor. */
  @ArchTest
  static void modulesExportWhatOthersUse(JavaClasses classes) throws IOException {
    var missing = new TreeSet<String>();
    for (String folder : List.of("core", "net", "locks", "election", "config", "schedule")) {
      Path file = Path.of("../../kv-" + folder, "target/classes/module-info.class");
      var module = ModuleDescriptor.read(ByteBuffer.wrap(Files.readAllBytes(file)));
      for (JavaClass type : classes) {
        String user = javaModuleOf(type);
        if (!user.equals(module.name()) && !user.endsWith(".simulation")) {
          type.getDirectDependenciesFromSelf().stream()
              .map(dependency -> dependency.getTargetClass().getBaseComponentType())
              .filter(used -> javaModuleOf(used).equals(module.name()))
              .filter(used -> !exports(module, used.getPackageName(), user))
              .forEach(used -> missing.add(used.getPackageName() + " to " + user));
        }
      }
    }
    assertEquals(Set.of(), missing);
  }

  private static boolean exports(ModuleDescriptor module, String packageName, String user) {
    return module.exports().stream()
        .filter(export -> export.source().equals(packageName))
        .anyMatch(export -> !export.isQualified() || export.targets().contains(user));
  }

  private static String javaModuleOf(JavaClass type) {
    String name = type.getPackageName();
    if (!name.startsWith(ROOT)) {
      return "";
    }
    return ROOT + (name.matches(ROOT + "net.(server|access).*") ? "server" : moduleOf(name));
  }

  private static boolean isListed(Dependency dependency) {
    String owner = ownerOf(dependency.getTargetClass());
    if (!owner.startsWith(ROOT)) {
      return true;
    }
    String user = moduleOf(dependency.getOriginClass().getPackageName());
    return moduleOf(owner).equals(user)
        || moduleOf(owner).equals("kv")
        || SHARED_INTERNALS.getOrDefault(user, Set.of()).contains(owner.substring(ROOT.length()));
  }

  /** Returns the package that an internal class implements, or "" for any other class. */
  private static String ownerOf(JavaClass type) {
    String name = type.getPackageName() + ".";
    return name.substring(0, Math.max(0, name.indexOf(".internal.")));
  }

  private static String moduleOf(String packageName) {
    return packageName.substring(ROOT.length()).split("\\.", 2)[0];
  }

  /** Public, and inside public types only: a member of an interface is public by the language. */
  private static DescribedPredicate<JavaClass> areOpenToUsers() {
    return DescribedPredicate.describe(
        "are open to users",
        type ->
            type.getModifiers().contains(PUBLIC)
                && type.getEnclosingClass().map(areOpenToUsers()::test).orElse(true));
  }

  /** Fails for public and protected members whose signature names a foreign type. */
  private static final class NameNoForeignTypes extends ArchCondition<JavaClass> {
    NameNoForeignTypes() {
      super("name no internal, JRaft, jnats or Netty type in a public signature");
    }

    @Override
    public void check(JavaClass type, ConditionEvents events) {
      Set<JavaClass> parents = new HashSet<>(type.getRawInterfaces());
      type.getRawSuperclass().ifPresent(parents::add);
      complainAbout(type, type.getDescription(), parents, events);
      for (JavaMember member : type.getMembers()) {
        if (member.getModifiers().contains(PUBLIC) || member.getModifiers().contains(PROTECTED)) {
          complainAbout(type, member.getDescription(), typesNamedBy(member), events);
        }
      }
    }

    private static Set<JavaClass> typesNamedBy(JavaMember member) {
      Set<JavaClass> named = new HashSet<>();
      if (member instanceof JavaField field) {
        named.addAll(field.getType().getAllInvolvedRawTypes());
      }
      if (member instanceof JavaCodeUnit code) {
        named.addAll(code.getReturnType().getAllInvolvedRawTypes());
        for (JavaType parameter : code.getParameterTypes()) {
          named.addAll(parameter.getAllInvolvedRawTypes());
        }
        named.addAll(code.getExceptionTypes());
      }
      return named;
    }

    private static void complainAbout(
        JavaClass type, String where, Set<JavaClass> named, ConditionEvents events) {
      for (JavaClass foreign : named) {
        if (resideInAnyPackage(FOREIGN).test(foreign)) {
          events.add(SimpleConditionEvent.violated(type, where + " names " + foreign.getName()));
        }
      }
    }
  }
}
