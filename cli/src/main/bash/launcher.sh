# shellcheck shell=bash disable=SC2154
# Starts the JVM of Kringle's command line, for both ./kringle in a checkout and bin/kringle in the distribution. A
# script sources this file before it sets any lower-case variable, and ends by calling launch.
#
#   JAVA_HOME          the Java to run with; default: the first java on the PATH
#   KRINGLE_JAVA_OPTS  extra JVM options, which override those below

# Commands that a worker runs get the caller's environment back (CommandEnvironment). The launcher overwrites LC_ALL, and
# any exported variable that has the lower-case name of one of its own.
case ${1:-} in serve | task | lease)
  for KRINGLE_VARIABLE in LC_ALL $(compgen -e); do
    if [[ $KRINGLE_VARIABLE == LC_ALL || $KRINGLE_VARIABLE == [[:lower:]]* && $KRINGLE_VARIABLE != *[![:alnum:]_]* ]]; then
      export "KRINGLE_SAVED_$KRINGLE_VARIABLE=${!KRINGLE_VARIABLE+=}${!KRINGLE_VARIABLE-}"
    fi
  done
  ;;
esac

# Force a UTF-8 locale: Java decodes arguments, variables and file names by the locale, and drops unmappable bytes. In a
# UTF-8 locale, the two bytes of this letter count as one character. If no such locale exists, the command line rejects
# ambiguous arguments.
letter=$'\xc3\xbc'
for locale in C.UTF-8 en_US.UTF-8 C; do
  { export LC_ALL=$locale; } 2>/dev/null
  if ((${#letter} == 1)); then break; fi
done

# If standard input is closed, the first file that Java opens would take its descriptor. Use an unreadable placeholder.
if ! { true 3<&0; } 2>/dev/null; then exec 0>/dev/null; fi

fail() {
  echo "kringle: $1" >&2
  exit 1
}

# Class loading takes half of the startup time, so a training run archives the classes of a ring and some commands (JEP
# 350). An empty archive records that none can be created.
archive() {
  local data
  echo 'kringle: writing a class archive for faster starts, which takes some seconds the first time' >&2
  # Until it is written again, the old file must not vouch for the new archive.
  rm -f "$classes.args" "$classes.new"
  printf '%s' "$java_arguments" >"$classes.args.new"
  # The caller tests the result, which turns off errexit in this function.
  if data=$(mktemp -d); then
    "$java" "${options[@]}" -XX:TieredStopAtLevel=1 -XX:ArchiveClassesAtExit="$classes.new" "@$classes.args.new" io.kringle.cli.CdsTrainingRun "$data" \
      </dev/null &>/dev/null || rm -f "$classes.new"
    rm -rf "$data"
  fi
  if [[ ! -s $classes.new ]]; then : >"$classes.new"; fi
  sync "$classes.new" 2>/dev/null || true
  cksum <"$classes.new" >"$classes.sum"
  mv "$classes.new" "$classes"
  touch -r "$main_jar" "$classes.args.new"
  mv "$classes.args.new" "$classes.args"
}
# The JVM silently ignores an archive unless its own build, and the paths, order and times of the jars, are those of the
# training run. So an argument file with the time of the main jar records them. It lists the jars, because Java expands a
# wildcard in the order of the directory, which changes with each copy, such as that of a container image.
describe_java_arguments() {
  local wildcard=${class_path##*:} IFS=: jars entry
  jars=("${wildcard%'*'}"*.jar)
  entry=${class_path%"$wildcard"}${jars[*]}
  entry=${entry//\\/\\\\}
  java_arguments="# ${java_build//$'\n'/ }"$'\n'"-cp \"${entry//\"/\\\"}\""
}
archive_current() {
  if [[ ! -s $classes ]]; then
    [[ $classes -nt $main_jar ]]
  else
    [[ -r $classes.args && ! $classes.args -nt $main_jar && ! $classes.args -ot $main_jar && $(<"$classes.args") == "$java_arguments" ]]
  fi
}
# The JVM crashes on a corrupt or truncated archive, so verify its checksum.
archive_intact() {
  [[ -s $classes && -r $classes.sum && $(cksum <"$classes") == "$(<"$classes.sum")" ]]
}

# Sets heap_mib for a node. A memory limit says that the memory is the node's own, whereas a machine may be shared, so
# only a limit raises the heap above 512 MiB. Beyond 2 GiB, a full collection could outlast the failure detector.
choose_heap() {
  local limit=0 machine=0 value controllers group file
  if [[ -r /proc/meminfo ]]; then read -r _ machine _ </proc/meminfo; fi
  if [[ -r /proc/self/cgroup ]]; then
    while IFS=: read -r _ controllers group; do
      # The limits of all ancestors apply. A container may see its own group as the root.
      group=${group%/}/
      while [[ $group == */* ]]; do
        group=${group%/*}
        case ,$controllers, in
          ,,) file=/sys/fs/cgroup$group/memory.max ;;
          *,memory,*) file=/sys/fs/cgroup/memory$group/memory.limit_in_bytes ;;
          *) break ;;
        esac
        if [[ -r $file ]] && read -r value <"$file" && [[ $value =~ ^[0-9]{1,18}$ ]]; then
          if ((value / 1024 < machine && (limit == 0 || value < limit))); then limit=$value; fi
        fi
      done
    done </proc/self/cgroup
  fi
  local memory=$((limit > 0 ? limit >> 20 : machine >> 10))
  heap_mib=512
  if ((limit > 0 && memory > 2048)); then heap_mib=$((memory > 8192 ? 2048 : memory / 4)); fi
  # The JVM and RocksDB need 320 MiB outside the heap (RocksMemory).
  if ((memory > 0 && memory < 1024)); then heap_mib=$((memory >= 640 ? memory / 2 : memory >= 448 ? memory - 320 : 128)); fi
}

# Adds a maximum heap of so many MiB, unless the user's options have one. It is at least their initial heap.
limit_heap() {
  local mib=$1 initial=0
  if [[ $user_options =~ -Xmx|-XX:MaxRAM|-XX:MaxHeapSize ]]; then return; fi
  if [[ $user_options =~ -Xms([0-9]+)[mM] ]]; then initial=$((10#${BASH_REMATCH[1]})); fi
  if [[ $user_options =~ -Xms([0-9]+)[gG] ]]; then initial=$((10#${BASH_REMATCH[1]} << 10)); fi
  options+=("-Xmx$((initial > mib ? initial : mib))m")
}

# Replaces this process with the command line. The caller sets these variables:
#
#   class_path         the class path, which ends with a wildcard
#   main_jar           the jar of the command line; the class archive is rebuilt when it changes
#   classes_directory  the directory of the class archive; none is created if it is read-only
#   lock_file          an existing file that is locked while the class archive is created
launch() {
  # Tools send SIGHUP to make a server reload its files, which a node does by itself. Java keeps the signal ignored. On a
  # terminal, it means that the terminal is gone, and stops the node.
  if [[ ${1:-} == node && ! -t 0 && ! -t 1 && ! -t 2 ]]; then trap '' HUP; fi

  # Java fails before it can explain these.
  env pwd -P &>/dev/null || fail 'the working directory was deleted; change to another'
  max_files=$(ulimit -Hn)
  [[ $max_files == unlimited ]] || ((max_files >= 256)) || fail "the limit of $max_files open files is too low for Java; raise it to 65536 with ulimit -n"

  if [[ -n ${JAVA_HOME:-} ]]; then
    java=$JAVA_HOME/bin/java
    [[ -x $java ]] || fail "JAVA_HOME is $JAVA_HOME, which has no bin/java; correct or unset it"
  else
    java=$(readlink -f "$(command -v java)") || fail 'no java on the PATH; install Java 25 or newer, or set JAVA_HOME'
  fi
  # Reading the release file is quicker than asking java. The wrapper of a version manager has none.
  release=0
  if [[ -r ${java%/bin/java}/release ]]; then
    java_build=$(<"${java%/bin/java}/release")
  else
    java_build=$("$java" -version 2>&1 </dev/null | grep -E ' version "| \(build ') || true
  fi
  if [[ $java_build =~ (JAVA_VERSION=|\ version\ )\"([0-9]+) ]]; then
    release=${BASH_REMATCH[2]}
    ((release >= 25)) || fail "$java is older than Java 25; set JAVA_HOME to a newer Java"
  fi

  options=(
    -Djava.util.concurrent.ForkJoinPool.common.parallelism=2
    -XX:-UsePerfData
    # Keys and messages are UTF-8 on their way out too.
    -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8
  )
  # Java reads the first three by itself. A default here would override them, or conflict with them.
  user_options="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-} ${KRINGLE_JAVA_OPTS:-}"
  if [[ ! $user_options =~ -XX:\+Use[[:alnum:]]+GC([[:space:]]|$) ]]; then options+=(-XX:+UseSerialGC); fi

  classes=$classes_directory/classes-$release.jsa
  describe_java_arguments
  is_current=true
  archive_current || is_current=false
  if ! $is_current && [[ -w ${classes%/*} ]]; then
    exec 9<"$lock_file"
    if command -v flock >/dev/null; then flock 9; fi
    archive_current || archive || true
    exec 9<&-
    if archive_current; then is_current=true; fi
  fi
  # Otherwise RocksDB starts a shell to detect the C library.
  if [[ ${1:-} != serve && ${1:-} != task && ${1:-} != lease ]] && ! compgen -G '/lib/ld-musl-*' >/dev/null; then export ROCKSDB_MUSL_LIBC=false; fi
  class_options=(-cp "$class_path")
  if $is_current && archive_intact; then
    class_options=("@$classes.args")
    # Keep JVM messages about the archive out of the output. The JVM logs errors even when it uses the archive.
    options+=(-XX:SharedArchiveFile="$classes" -Xlog:disable '-Xlog:all=error,cds*=off:stderr')
    # Relocating the archive costs more than reading it, and makes all its pages private to the process.
    options+=(-XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0)
  elif [[ ${1:-} == node && -e $classes ]]; then
    echo "kringle: the class archive is empty, damaged, or for another location or Java, so starts are slower; delete $classes, and run 'kringle --version' as a user who may write there" >&2
  fi

  # After running out of memory, the state of the process is unknown, so kill it. Exit code 137 is unambiguous, whereas
  # the JVM's ExitOnOutOfMemoryError uses 3, which means 'not found' here.
  kill_on_oom=(-XX:+DisplayVMOutputToStderr '-XX:OnOutOfMemoryError=kill -9 %p')
  case ${1:-} in
    # A node runs for long and uses the optimizing compiler, which finishes in a third of the time if it inlines only
    # small methods. While it is busy, methods are not profiled, which would halve their speed
    # (docs/internals/performance.md#warm-up). Records are in RocksDB, off the heap.
    node)
      choose_heap
      limit_heap "$heap_mib"
      options+=(-XX:FreqInlineSize=60 -XX:Tier3DelayOn=0 -XX:Tier3DelayOff=0 "${kill_on_oom[@]}")
      # The memory outside the heap must not grow with the cores: glibc keeps freed memory in eight arenas for each, and
      # Netty in two. Each compiler thread takes tens of megabytes.
      export MALLOC_ARENA_MAX=2
      options+=(-Dio.netty.allocator.numDirectArenas=4 -Dio.netty.allocator.numHeapArenas=4)
      if (($(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 1) > 8)); then options+=(-XX:CICompilerCount=4); fi
      # Otherwise the loading of classes causes several full collections, the last ones under load.
      options+=(-XX:MetaspaceSize=96m)
      # By default, a heap starts with a 64th of the machine's memory, and a third of that is in use at once.
      if [[ ! $user_options =~ -Xms|-Xmn|-Xmx([0-9]{1,2}|1[01][0-9])[mM]|HeapSize ]]; then options+=(-Xms120m); fi
      ;;
    # The demo ends before the optimizing compiler pays off.
    demo) limit_heap 512 && options+=(-XX:TieredStopAtLevel=1 "${kill_on_oom[@]}") ;;
    sim | load) options+=("${kill_on_oom[@]}") ;;
    # Hashing and encrypting gigabytes needs the intrinsics of the optimizing compiler.
    blob | backup | restore) limit_heap 256 ;;
    # One-shot commands must start fast.
    *) limit_heap 256 && options+=(-XX:TieredStopAtLevel=1) ;;
  esac
  # Netty and RocksDB use native code; Netty and Scala use sun.misc.Unsafe.
  options+=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)

  # Report which streams are terminals, since Java cannot test a single stream.
  if [[ -t 0 ]]; then options+=(-Dkringle.terminal.in=true); fi
  if [[ -t 1 ]]; then options+=(-Dkringle.terminal.out=true); fi
  if [[ -t 2 ]]; then options+=(-Dkringle.terminal.err=true); fi

  # The commands that init prints must work although this script is not on the PATH.
  if [[ ${1:-} == init ]]; then options+=("-Dkringle.launcher=$0"); fi

  # Split into words on purpose.
  # shellcheck disable=SC2206
  options+=(${KRINGLE_JAVA_OPTS:-})

  # Keep a node's files private to its user; RocksDB relies on the umask.
  case ${1:-} in node | demo) umask 077 ;; esac

  exec "$java" "${options[@]}" "${class_options[@]}" io.kringle.cli.Main "$@"
}
