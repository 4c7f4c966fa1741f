# The jars of the installation in $holdfast_home, and the class archive that create-class-archive adds to it.
# shellcheck shell=bash disable=SC2034,SC2154

holdfast_installed="$holdfast_home/class-archive"

# Sets holdfast_libraries and holdfast_class_path. An archive is valid only for one order of the jars, which must not depend on the locale.
holdfast_list_jars() {
  local LC_ALL=C
  holdfast_libraries=("$holdfast_home"/lib/*.jar)
  printf -v holdfast_class_path '%s:' "${holdfast_libraries[@]}"
  holdfast_class_path="${holdfast_class_path%:}"
}

# Prints what the JVM requires to be unchanged. Image layers keep neither inodes nor fractions of a second.
holdfast_describe_installation() {
  local -x LC_ALL=C
  local holdfast_jdk="${holdfast_java%/bin/java}"
  stat -Lc '%n %s %Y' "$holdfast_home"/lib/*.jar || stat -Lf '%N %z %m' "$holdfast_home"/lib/*.jar
  # The JVM can crash on a truncated archive.
  wc -c "$holdfast_jdk/lib/modules" "$holdfast_jdk"/lib/server/libjvm.* "$holdfast_installed"/*.jsa
  # Reproducible builds have equal times, and the JVM would run the archived classes of another build.
  cksum "$holdfast_jdk/release" "$holdfast_home"/lib/kv-*.jar
} 2>/dev/null

# Succeeds if the JVM option $1 is known to keep an archive valid. Too many others do not, including some agents.
holdfast_suits_archive() {
  case "$1" in
    -Djava.system.class.loader=*) return 1 ;;
    -D* | -ea | -server | -verbose:* | -Xlog* | -Xss*) return 0 ;;
  esac
  local holdfast_known='Use(Serial|Parallel|G1|Shenandoah)GC|.*GCThreads|MaxGCPauseMillis|AlwaysPreTouch|Max(DirectMemory|Metaspace)Size'
  holdfast_known+='|.*OnOutOfMemoryError|HeapDumpPath|ErrorFile|NativeMemoryTracking|Print.*|UsePerfData|ActiveProcessorCount|Tier.*'
  [[ "${1%%=*}" =~ ^-XX:[-+]?($holdfast_known)$ ]]
}

# Succeeds if the archive suits the JVM of the command $1. It needs compressed pointers, which the JVM turns off
# just below 32 GiB of heap, or just below 30 GiB if the heap is a share of the memory.
holdfast_options_suit_archive() {
  local holdfast_option holdfast_bytes holdfast_memory holdfast_heap_percentage holdfast_heap_is_share=
  [[ ! "$1" =~ ^(server|recover)$ ]] || holdfast_heap_is_share=1
  holdfast_size_heap
  for holdfast_option in $holdfast_user_options; do
    if [[ "$holdfast_option" =~ ^(-Xm[sx]|-XX:MaxHeapSize=)([0-9]+[kKmMgGtT]?)$ ]]; then
      holdfast_parse_size "${BASH_REMATCH[2]}"
      ((holdfast_bytes <= 31 << 30)) || return 1
      [[ "$holdfast_option" = -Xms* ]] || holdfast_heap_is_share=
    elif [[ "$holdfast_option" =~ ^-XX:(Initial|Max)RAMPercentage=([0-9]+)(\.[0-9]*)?$ ]]; then
      ((10#${BASH_REMATCH[2]} < holdfast_heap_percentage)) || holdfast_heap_percentage=$((10#${BASH_REMATCH[2]} + 1))
    else
      holdfast_suits_archive "$holdfast_option" || return 1
    fi
  done
  [ -n "$holdfast_heap_is_share" ] || return 0
  ((holdfast_memory > 0)) || holdfast_memory="$(sysctl -n hw.memsize 2>/dev/null)" || return 1
  ((holdfast_memory * holdfast_heap_percentage / 100 <= 29 << 30))
}

# Succeeds if the JVM of the command $1 will accept the installed archive. A rejected one would also turn off the JDK's own.
holdfast_has_installed_archive() {
  [ -r "$holdfast_installed/valid-for" ] && holdfast_options_suit_archive "$1" && [ "$(holdfast_describe_installation)" = "$(<"$holdfast_installed/valid-for")" ]
}
