package io.holdfast.compiler;

import com.google.errorprone.ErrorProneJavaCompiler;
import com.google.errorprone.scanner.BuiltInCheckerSuppliers;
import com.google.errorprone.scanner.ScannerSupplier;
import com.uber.nullaway.NullAway;
import java.util.stream.Stream;
import javax.inject.Named;
import javax.inject.Singleton;
import javax.tools.JavaCompiler;
import org.codehaus.plexus.compiler.CompilerConfiguration;
import org.codehaus.plexus.compiler.CompilerException;
import org.codehaus.plexus.compiler.CompilerResult;
import org.codehaus.plexus.compiler.javac.InProcessCompiler;
import org.codehaus.plexus.compiler.javac.JavacCompiler;
import org.codehaus.plexus.compiler.javac.JavaxToolsCompiler;
import org.jspecify.annotations.NullMarked;

/**
 * Runs javac with Error Prone and NullAway from the compiler plugin's class path.
 *
 * <p>With {@code -Xplugin}, javac loads both into a new class loader for each of about 50
 * compilations, and the JVM compiles them again each time. The adapter that Plexus publishes loads
 * Error Prone once, but cannot find NullAway.
 */
@Named("javac-with-lint")
@Singleton
@NullMarked
public final class LintingCompiler extends JavacCompiler {
  @Override
  protected InProcessCompiler inProcessCompiler() {
    return new JavaxToolsCompiler() {
      @Override
      protected JavaCompiler newJavaCompiler() {
        ScannerSupplier nullAway = ScannerSupplier.fromBugCheckerClasses(NullAway.class);
        return new ErrorProneJavaCompiler(BuiltInCheckerSuppliers.defaultChecks().plus(nullAway));
      }

      @Override
      public CompilerResult compileInProcess(
          String[] arguments, CompilerConfiguration configuration, String[] sources)
          throws CompilerException {
        // Error Prone's static caches hold the symbols of one compilation.
        synchronized (LintingCompiler.class) {
          return super.compileInProcess(splitOptions(arguments), configuration, sources);
        }
      }
    };
  }

  /** A Maven property is one argument, however many lint options it has. */
  private static String[] splitOptions(String[] arguments) {
    return Stream.of(arguments)
        .flatMap(each -> each.startsWith("-Xl") ? Stream.of(each.split(" ", -1)) : Stream.of(each))
        .toArray(String[]::new);
  }
}
