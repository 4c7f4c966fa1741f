# The jars of the installation in $home, and the class archive that create-class-archive adds to it.
# shellcheck shell=bash disable=SC2034,SC2154

installed="$home/class-archive"

# Sets class_path. An archive is valid only for one order of the jars, which must not depend on the locale.
list_jars() {
  local LC_ALL=C
  printf -v class_path '%s:' "$home"/lib/*.jar
  class_path="${class_path%:}"
} 2>/dev/null

# Prints what the JVM requires to be unchanged. Image layers keep neither inodes nor fractions of a second.
describe_installation() {
  local LC_ALL=C jdk="${java%/bin/java}"
  stat -Lc '%n %s %Y' "$home"/lib/*.jar || stat -Lf '%N %z %m' "$home"/lib/*.jar
  # The JVM can crash on a truncated archive.
  wc -c "$jdk/lib/modules" "$jdk"/lib/server/libjvm.* "$installed"/*.jsa
  # Reproducible builds have equal times, and the JVM would run the archived classes of another build.
  cksum "$jdk/release" "$home"/lib/kv-*.jar
} 2>/dev/null

# Succeeds if the JVM will accept the installed archive. A rejected one would also turn off the JDK's own.
has_installed_archive() {
  [ -r "$installed/valid-for" ] &&
    ! has_java_option '-XX:(\+UseZGC|-UseCompressed|\+UseCompactObjectHeaders|ObjectAlignment|ArchiveClassesAtExit|SharedArchiveFile)|-Xshare:' &&
    [ "$(describe_installation)" = "$(<"$installed/valid-for")" ]
}
