# The jars of the installation in $home, and the class archive that create-class-archive adds to it.
# shellcheck shell=bash disable=SC2034,SC2154

holdfast_installed="$home/class-archive"

# Sets holdfast_libraries and class_path. An archive is valid only for one order of the jars, which must not depend on the locale.
list_jars() {
  local LC_ALL=C
  holdfast_libraries=("$home"/lib/*.jar)
  printf -v class_path '%s:' "${holdfast_libraries[@]}"
  class_path="${class_path%:}"
}

# Prints what the JVM requires to be unchanged. Image layers keep neither inodes nor fractions of a second.
describe_installation() {
  local -x LC_ALL=C
  local jdk="${java%/bin/java}"
  stat -Lc '%n %s %Y' "$home"/lib/*.jar || stat -Lf '%N %z %m' "$home"/lib/*.jar
  # The JVM can crash on a truncated archive.
  wc -c "$jdk/lib/modules" "$jdk"/lib/server/libjvm.* "$holdfast_installed"/*.jsa
  # Reproducible builds have equal times, and the JVM would run the archived classes of another build.
  cksum "$jdk/release" "$home"/lib/kv-*.jar
} 2>/dev/null

# Succeeds if the JVM option $1 is known to keep an archive valid. Too many others do not, including some agents.
suits_archive() {
  case "$1" in
    -Djava.system.class.loader=*) return 1 ;;
    -D* | -ea | -server | -verbose:* | -Xlog* | -Xss*) return 0 ;;
  esac
  local known='Use(Serial|Parallel|G1|Shenandoah)GC|.*GCThreads|MaxGCPauseMillis|AlwaysPreTouch|Max(DirectMemory|Metaspace)Size'
  known+='|.*OnOutOfMemoryError|HeapDumpPath|ErrorFile|NativeMemoryTracking|Print.*|UsePerfData|ActiveProcessorCount|Tier.*'
  [[ "${1%%=*}" =~ ^-XX:[-+]?($known)$ ]]
}

# Succeeds if the archive suits the JVM of the command $1. It needs compressed pointers, which the JVM turns off
# just below 32 GiB of heap, or just below 30 GiB if the heap is a share of the memory.
options_suit_archive() {
  local option bytes holdfast_memory heap_percentage heap_is_share=
  [[ ! "$1" =~ ^(server|recover)$ ]] || heap_is_share=1
  size_heap
  for option in $holdfast_user_options; do
    if [[ "$option" =~ ^(-Xm[sx]|-XX:MaxHeapSize=)([0-9]+[kKmMgGtT]?)$ ]]; then
      parse_size "${BASH_REMATCH[2]}"
      ((bytes <= 31 << 30)) || return 1
      [[ "$option" = -Xms* ]] || heap_is_share=
    elif [[ "$option" =~ ^-XX:(Initial|Max)RAMPercentage=([0-9]+)(\.[0-9]*)?$ ]]; then
      ((10#${BASH_REMATCH[2]} < heap_percentage)) || heap_percentage=$((10#${BASH_REMATCH[2]} + 1))
    else
      suits_archive "$option" || return 1
    fi
  done
  [ -n "$heap_is_share" ] || return 0
  ((holdfast_memory > 0)) || holdfast_memory="$(sysctl -n hw.memsize 2>/dev/null)" || return 1
  ((holdfast_memory * heap_percentage / 100 <= 29 << 30))
}

# Succeeds if the JVM of the command $1 will accept the installed archive. A rejected one would also turn off the JDK's own.
has_installed_archive() {
  [ -r "$holdfast_installed/valid-for" ] && options_suit_archive "$1" && [ "$(describe_installation)" = "$(<"$holdfast_installed/valid-for")" ]
}
