package kotlinx.coroutines;

/** Stands in for the result of Kotlin's {@code launch}, which the starter recognizes by name. */
public interface Job {}
