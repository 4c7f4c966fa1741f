package io.holdfast.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Injects Holdfast resources into the parameters of a test class. Each test gets its own resources,
 * which are closed when it ends.
 *
 * <pre>{@code
 * @HoldfastTest
 * class SettingsTest {
 *   @Test
 *   void shouldKeepTheColour(HoldfastServer server) throws Exception {
 *     var settings = new Settings(Nats.connect(server.url()));
 *   }
 * }
 * }</pre>
 *
 * <table>
 *   <caption>Parameter types</caption>
 *   <tr><td>{@link io.holdfast.kv.KeyValueStore}</td><td>an in-memory store</td></tr>
 *   <tr><td>{@link io.holdfast.locks.Locks}</td><td>locks in that store</td></tr>
 *   <tr><td>{@link HoldfastServer}</td><td>a NATS server for that store</td></tr>
 *   <tr><td>{@link HoldfastTime}</td><td>controls the clock of the store and locks</td></tr>
 *   <tr><td>{@link HoldfastProcess}</td><td>a simulated process on that clock</td></tr>
 *   <tr><td>{@link HoldfastCluster}</td><td>three nodes that can be stopped and started</td></tr>
 * </table>
 *
 * <p>Resources injected into a {@code @BeforeAll} method, or into the constructor of a shared test
 * instance, are shared by all tests of the class and its nested classes.
 *
 * <p>In a Spring test, such as a {@code @SpringBootTest}, the beans use the same store and clock,
 * which last as long as the cached context. Locks and watches are not checked for leaks there. A
 * class whose {@code @BeforeAll} method takes a server or a cluster connects its beans itself.
 *
 * <p>An otherwise passing test fails if it leaves a lock or leadership held, or a watch open, in
 * any bucket of its own store or cluster. The injected {@code Locks} is closed automatically, but
 * the test must release its locks. Background cleanup gets two seconds to finish.
 *
 * <p>That check ignores the locks of cancelled stages, those that a closed client keeps for a
 * running task, and a cluster with fewer than two nodes.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@ExtendWith(HoldfastExtension.class)
public @interface HoldfastTest {
  /**
   * Allows a test to end with locks held, for code that holds them for its lifetime.
   *
   * @return true to skip the check for held locks
   */
  boolean mayKeepLocks() default false;

  /**
   * Allows a test to end with watches open.
   *
   * @return true to skip the check for open watches
   */
  boolean mayKeepWatches() default false;

  /**
   * Allows a test to leave threads running. If false, the test fails when any thread started since
   * its first {@code @BeforeEach} method is still alive, including daemons. The check is skipped
   * for parallel tests and for tests with a {@link HoldfastCluster}.
   *
   * @return true to skip the check for running threads
   */
  boolean mayKeepThreads() default true;
}
