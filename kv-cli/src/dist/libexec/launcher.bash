# Functions shared by bin/holdfast and the launcher of a source checkout. The caller sets:
#   class_path     the jars
#   cache, archive the directory and file of the class data sharing (CDS) archive
#   jars_changed   a file whose modification time changes with the jars
# Give new variables the prefix holdfast_: they replace those of the same name in the environment of a locked command.
# shellcheck shell=bash disable=SC2154

# If stdin is closed, the JVM would treat the first file it opens as stdin. Substitute a descriptor whose reads fail.
{ true 3<&0; } 2>/dev/null || exec 0>/dev/null

holdfast_user_options="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${HOLDFAST_JAVA_OPTS:-} ${_JAVA_OPTIONS:-}"

fail() {
  echo "holdfast: $1" >&2
  exit 7
}

find_java() {
  if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then
    java="$JAVA_HOME/bin/java"
  else
    java="$(command -v java)" || fail "no java found: install Java 17 or newer, or set JAVA_HOME"
  fi
  java="$(readlink -f "$java")"
  local release="${java%/bin/java}/release" line
  java_major=17 java_known=
  if [ -r "$release" ]; then
    while read -r line; do
      if [[ "$line" =~ ^JAVA_VERSION=\"([0-9]+) ]]; then
        java_major="${BASH_REMATCH[1]}" java_known=1
      fi
    done <"$release"
  fi
  [ "$java_major" -ge 17 ] || fail "$java is Java $java_major: Java 17 or newer is needed"
}

# Narrows class_path and archive to the 'kv' commands. The JDK's service lookups open every jar on the class path.
select_client() {
  local jars each
  IFS=: read -ra jars <<<"$class_path"
  class_path=
  for each in "${jars[@]}"; do
    case "${each##*/}" in
      kv-* | jackson-* | jnats-* | picocli-* | resilience4j-* | slf4j-*) class_path+="${class_path:+:}$each" ;;
    esac
  done
  archive="${archive%.jsa}-kv.jsa"
}

# Creates static CDS archives of the JDK's and Holdfast's classes. A dynamic archive cannot hold the old class file
# version of the command-line parser. A failure only makes startup slower.
archive_classes() {
  (
    if command -v flock >/dev/null; then
      exec 8>"$cache/holdfast-archive.lock"
      flock -n 8 || exit 0 # Another launcher is creating the archive.
    fi
    [ ! -e "$archive" ] || exit 0
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS # They may select another collector.
    scratch="$(mktemp -d)"
    trap 'rm -rf "$scratch" "${archive%.jsa}"*.new' EXIT
    : >"$scratch/begun"
    "$java" -XX:+UseSerialGC -Xlog:cds=off -XX:DumpLoadedClassList="$scratch/classes" \
      -cp "$class_path" io.holdfast.cli.Holdfast warm-up "$scratch/node" || rm -f "$scratch/classes"
    (select_client && dump_archive "$scratch")
    dump_archive "$scratch"
  )
}

# Creates the archive while the command runs. Interrupting the command does not stop it.
archive_classes_in_background() {
  local limit
  read_memory_limit
  [ "$limit" = max ] || ((limit >= 1 << 30)) || return 0 # The additional JVMs would share a small container's memory.
  # Double fork, so that the job does not become a child of the JVM that replaces this shell.
  (archive_classes </dev/null >"$cache/holdfast-archive.log" 2>&1 9>&- &)
}

dump_archive() {
  "$java" -XX:+UseG1GC -Xmx256m -Xshare:dump -XX:SharedClassListFile="$1/classes" \
    -XX:SharedArchiveFile="$archive.new" -cp "$class_path" || rm -f "$archive.new"
  [ ! "$jars_changed" -nt "$1/begun" ] || return 0 # The jars have changed meanwhile.
  if [ -s "$archive.new" ]; then
    mv "$archive.new" "$archive"
  else
    : >"$archive"
  fi
}

# Sets limit to the container's memory limit in bytes, or to "max".
read_memory_limit() {
  local file
  limit=max
  for file in /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes; do
    [ ! -r "$file" ] || read -r limit <"$file"
  done
}

# Sets bytes to the JVM size $1, such as 512m.
parse_size() {
  local bits=0
  case "$1" in
    *[kK]) bits=10 ;;
    *[mM]) bits=20 ;;
    *[gG]) bits=30 ;;
    *[tT]) bits=40 ;;
  esac
  bytes=$((10#${1%[kKmMgGtT]} << bits))
}

# Sets initial to an -Xms of $1 MiB, or to the user's max_heap if that is less: the JVM would refuse to start.
size_initial_heap() {
  local bytes
  initial="-Xms$1m"
  [ -n "$max_heap" ] || return 0
  parse_size "$max_heap"
  ((bytes >= $1 << 20)) || initial="-Xms$max_heap"
}

# Sets heap_percentage, the share of memory for a server's heap: half of a container or a small machine, otherwise a quarter.
# Also sets holdfast_memory to its size in bytes, or to 0 if that is unknown.
size_heap() {
  local total_kib=0 limit
  [ ! -r /proc/meminfo ] || read -r _ total_kib _ </proc/meminfo
  read_memory_limit
  holdfast_memory=$((total_kib << 10))
  if [ "$limit" != max ] && ((limit < holdfast_memory)); then
    holdfast_memory=$limit heap_percentage=50
  elif ((holdfast_memory > 0 && holdfast_memory <= 4 << 30)); then
    heap_percentage=50
  else
    heap_percentage=25
  fi
}

# Succeeds if the JVM would run in the C locale, and so decode arguments as ASCII. One category that is not installed is enough.
in_c_locale() {
  case "${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}" in
    C | POSIX) return 0 ;;
  esac
  command -v locale >/dev/null && [ -n "$(locale charmap 2>&1 >/dev/null)" ]
}

has_aot_cache() {
  [[ "$holdfast_user_options" =~ -XX:AOT(Cache|Mode|Configuration) ]]
}

launch() {
  local options=(-Xlog:cds=off -Xlog:cds+dynamic=off) server_options extra holdfast_memory heap_percentage initial max_heap=''
  local g1=-XX:+UseG1GC serial=-XX:+UseSerialGC
  # The JVM refuses two collectors, so the user's choice replaces ours.
  for extra in $holdfast_user_options; do
    [[ ! "$extra" =~ ^(-Xmx|-XX:MaxHeapSize=)([0-9]+[kKmMgGtT]?)$ ]] || max_heap="${BASH_REMATCH[2]}"
    [[ ! "$extra" =~ -XX:\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC ]] || g1="${BASH_REMATCH[0]}" serial="${BASH_REMATCH[0]}"
  done
  size_heap
  if has_aot_cache; then
    # The cache needs the class path of its training, and excludes the options below. Its errors would go to stdout.
    [ "$java_major" -lt 25 ] || options+=('-Xlog:aot*=off' '-Xlog:aot*=warning:stderr')
  else
    [ "${1:-}" != kv ] || select_client
    options+=(-Xshare:auto)
    # Child processes receive these options as words, so the path must not contain spaces.
    if [ -s "$archive" ] && [[ "$archive" != *[[:space:]]* ]]; then
      options+=("-XX:SharedArchiveFile=$archive")
    fi
  fi
  if [ "$java_major" -ge 24 ]; then
    options+=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
  fi
  # The request path is deep and has no hot loop. With default inlining, compiling it takes most of the CPU at first.
  local compiler=(-XX:MaxInlineLevel=4 -XX:FreqInlineSize=60 -XX:InlineSmallCode=500)
  size_initial_heap 36
  # G1 collects mostly concurrently. With a million keys, the serial collector's pauses reach half the election timeout.
  server_options=("${options[@]}" "${compiler[@]}" "$g1" "$initial" "-XX:MaxRAMPercentage=$heap_percentage")
  # That path runs once per request, so by default it stays unoptimized for the first 5,000 of them.
  server_options+=(-XX:Tier4InvocationThreshold=500 -XX:Tier4MinInvocationThreshold=60 -XX:Tier4CompileThreshold=1500)
  server_options+=(-XX:Tier3InvokeNotifyFreqLog=7)
  # It also leaves the interpreter earlier.
  server_options+=(-XX:Tier3InvocationThreshold=40 -XX:Tier3MinInvocationThreshold=20 -XX:Tier3CompileThreshold=400 -XX:Tier0InvokeNotifyFreqLog=4)
  server_options+=(-Dio.netty.leakDetection.level=disabled) # Its sampling records stack traces.
  # Before Java 25, sampling the counters for jstat wakes an idle JVM 20 times a second.
  [ -z "$java_known" ] || [ "$java_major" -ge 25 ] || server_options+=(-XX:PerfDataSamplingInterval=1000)
  case "${1:-}" in
    server | recover) options=("${server_options[@]}") ;;
    # A fixed heap, large enough that the clients are not the bottleneck.
    bench) size_initial_heap 1024 && options+=("${compiler[@]}" "$g1" "$initial" -Xmx1g) ;;
    # Most of these commands exit before compiling would pay off. Java 17 maps archived objects only with G1.
    kv) size_initial_heap 16 && options+=("$g1" "$initial" -Xmx256m -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=5 -XX:-UsePerfData) ;;
    *) options+=("$serial" -Xmx256m -XX:TieredStopAtLevel=1) ;;
  esac
  for extra in ${HOLDFAST_JAVA_OPTS:-}; do
    options+=("$extra")
  done
  export HOLDFAST_SERVER_JVM="${server_options[*]}"
  export HOLDFAST_JVM="${options[*]}"
  if [ -t 1 ]; then
    export HOLDFAST_TERMINAL=1
  fi
  if in_c_locale; then
    options+=("-Dholdfast.replaced=LC_ALL${LC_ALL+=$LC_ALL}") # 'lock' and 'elect' restore it for their command.
    { export LC_ALL=C.UTF-8; } 2>/dev/null
  fi
  exec "$java" "${options[@]}" -cp "$class_path" io.holdfast.cli.Holdfast "$@"
}
