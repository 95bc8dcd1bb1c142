#!/usr/bin/env bash
# Runs Waggle with spark-submit on any master, with the driver here (client) or on the cluster (cluster).
#   deploy/spark-submit.sh [OPTIONS OF SPARK-SUBMIT] RECIPE [OPTIONS OF TRAIN]
#   deploy/spark-submit.sh [OPTIONS OF SPARK-SUBMIT] COMMAND …
#   deploy/spark-submit.sh --master yarn --deploy-mode cluster --num-executors 4 recipes/arithmetic-grpo.yaml --run hdfs:///runs/a
#
#   SPARK_HOME       Spark 3.5 or 4.0 to 4.3; without it, spark-submit from the PATH
#   WAGGLE_JAR       the application jar, also as local:/// or a Hadoop path (default: built for that Spark)
#   WAGGLE_NATIVES   jars of libtorch and DuckDB for driver and executors, separated by commas (default: those beside the built jar);
#                    "none" if the image, Spark's jars folder or PYTORCH_LIBRARY_PATH has them
set -euo pipefail

root=$(cd -P "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)

# shellcheck source=../waggle
. "$root/waggle"

# The spark-submit on the PATH may be a vendor's wrapper, which alone knows where its Spark is.
select_build_for_spark_submit() {
  local banner pattern='version ([0-9][^[:space:]]*)[[:space:]/_]*Using Scala version ([0-9]+\.[0-9]+)[^,]*,[^,]*, (1\.)?([0-9]+)'
  banner=$("$submit" --version 2>&1) || true
  [[ $banner != *UnsupportedClassVersionError* ]] || unsupported "this Java, which is too old for Spark: set JAVA_HOME to Java 17"
  [[ $banner =~ $pattern ]] || die "Cannot read the Spark version from '$submit --version' (set SPARK_HOME): $banner"
  java_found=${BASH_REMATCH[4]}
  select_build "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
}

# Prints the version of the Java that Spark will start; its spark-env.sh may select one.
java_of_spark_home() (
  set +eu
  # shellcheck source=/dev/null
  . "${SPARK_CONF_DIR:-$SPARK_HOME/conf}/spark-env.sh" &>/dev/null
  [[ $("${JAVA_HOME:+$JAVA_HOME/bin/}java" -version 2>&1) =~ version\ \"(1\.)?([0-9]+) ]] && echo "${BASH_REMATCH[2]}"
)

# The application jar is reused unless a source file is newer.
application_jar() {
  local jar=$root/application/target$variant/waggle${variant:+-spark3.5}.jar
  if [[ ! -f $jar || -n $(find "$root"/{.,plugins,application}/pom.xml "$root"/{common,executor,driver,plugins/*}/{pom.xml,src/main} -newer "$jar" -print -quit) ]]; then
    printf 'Building Waggle…\n' >&2
    find_build_tools
    (cd "$root" && JAVA_HOME=$jdk mvn -q -B -ntp ${WAGGLE_MAVEN_OPTIONS:-} -P"$profiles" -pl application -am package) >&2 || die 'Cannot build Waggle: see the messages above.'
  fi
  echo "$jar"
}

# A remote driver cannot read a recipe here, so it travels as a Spark setting, whose name Spark's UI redacts. On a
# command line, every user of the machine could read it. spark-submit takes only one file of settings, so this one begins
# with the file that it would have read.
send_recipes() {
  local i file key
  for i in "${!arguments[@]}"; do
    file=${arguments[i]} key=spark.waggle.secret.recipe$i
    [[ $file == *.y*ml && -f $file ]] || continue
    if [[ -z $private ]]; then
      private=$(mktemp)
      trap 'rm -f "$private"' EXIT
      : "${properties:=$("$submit" --verbose --version 2>&1 | sed -n '/Using properties file: null$/d; s/.*Using properties file: //p' || true)}"
      [[ -z $properties ]] || cat "$properties" >"$private"
      properties=$private
    fi
    printf '\n\n%s=%s\n' "$key" "$(base64 <"$file" | tr -d '\n')" >>"$private"
    arguments[i]="setting:$key;name=$(basename "$file" | tr -c 'A-Za-z0-9._\n-' _)"
  done
}

submit=${SPARK_HOME:+$SPARK_HOME/bin/}spark-submit
command -v "$submit" >/dev/null || die "Cannot find $submit (set SPARK_HOME to a Spark distribution, or put its bin on the PATH)"

# Options before the recipe or command go to spark-submit. Only the flags listed here take no value.
options=() jars='' java=' -Dwaggle.command=./waggle' cluster='' properties='' private=''
while (($# > 0)) && [[ $1 == -* ]]; do
  case $1 in
    --help | --version) exec "$submit" "$1" ;;
    --supervise | --load-spark-defaults | --verbose | -v) options+=("$1") && shift && continue ;;
    --*=*) name=${1%%=*} value=${1#*=} && shift ;;
    *)
      (($# > 1)) || die "Missing value: $1"
      name=$1 value=$2 && shift 2
      ;;
  esac
  [[ $name != -c ]] || name=--conf
  case "$name $value" in
    --jars\ *) jars+=${jars:+,}$value ;;
    --properties-file\ *) properties=$value ;;
    # Merged with ours, because spark-submit accepts this option only once.
    --driver-java-options\ * | --conf\ spark.driver.extraJavaOptions=*) java+=" ${value#spark.driver.extraJavaOptions=}" ;;
    *)
      options+=("$name" "$value")
      [[ "$name $value" != '--deploy-mode cluster' && "$name $value" != '--conf spark.submit.deployMode=cluster' ]] || cluster=yes
      ;;
  esac
done
(($# > 0)) || die 'Missing value: a recipe or a command (deploy/spark-submit.sh [OPTIONS OF SPARK-SUBMIT] RECIPE …)'

if [[ -n ${SPARK_HOME:-} ]] && select_build_for_spark_home; then
  java_found=$(java_of_spark_home) || die "Cannot find Java: set JAVA_HOME to Java $java_versions"
else
  select_build_for_spark_submit
fi
[[ -n $cluster ]] || has_version "$java_found" "$java_versions" ||
  unsupported "Java $java_found with Spark $spark: set JAVA_HOME to Java $java_versions"

[[ $1 != *.yaml && $1 != *.yml ]] || set -- train "$@"
[[ $1 != serve ]] || java=" -XX:+ExitOnOutOfMemoryError$java"
arguments=("$@")
if [[ -n $cluster ]]; then
  send_recipes
  # The driver's process gets the umask of the cluster's daemon.
  options=(--conf "spark.hadoop.waggle.umask=$(umask)" ${options[@]+"${options[@]}"})
  # Standalone clusters start the driver without the module options that Spark needs; elsewhere these are redundant.
  opens="-XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED "
  for package in java.lang java.lang.invoke java.lang.reflect java.io java.net java.nio java.util java.util.concurrent \
    java.util.concurrent.atomic jdk.internal.ref sun.nio.ch sun.nio.cs sun.security.action sun.util.calendar; do
    opens+="--add-opens=java.base/$package=ALL-UNNAMED "
  done
  options=(--driver-java-options "$opens-Djdk.reflect.useDirectMethodHandle=false$java" ${options[@]+"${options[@]}"})
else
  # A file, because spark-submit logs before it loads our jar. The user's options come later and take precedence.
  options=(--driver-java-options "\"-Dlog4j2.configurationFile=$root/driver/src/main/resources/log4j2-waggle.properties\"$java" ${options[@]+"${options[@]}"})
  [[ ${LC_ALL:-${LC_CTYPE:-${LANG:-}}} == *[Uu][Tt][Ff]* ]] || export LC_ALL=C.UTF-8
  export GLIBC_TUNABLES=${GLIBC_TUNABLES:-glibc.malloc.hugetlb=1}
fi

jar=${WAGGLE_JAR:-$(exclusively application_jar)}
[[ -n $jar ]] || exit 2
natives=${WAGGLE_NATIVES:-$(find "$root/application/target$variant/native" -maxdepth 1 -name '*.jar' 2>/dev/null | sort | paste -s -d , - || true)}
[[ $natives == none || -z $natives ]] || jars+=${jars:+,}$natives

command=("$submit" ${options[@]+"${options[@]}"} ${properties:+--properties-file "$properties"} ${jars:+--jars "$jars"}
  --class org.waggle.driver.cli.Main "$jar" "${arguments[@]}")
[[ -n $private ]] || exec "${command[@]}"
# The shell stays, to remove its file.
"${command[@]}"
