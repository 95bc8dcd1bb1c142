#!/usr/bin/env bash
# Accepts the arguments that Spark passes to driver and executor containers on Kubernetes, a Waggle command, or any program.
set -euo pipefail
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
init=()
command -v tini >/dev/null && init=(tini -s --)

# Some clusters assign an arbitrary user, who has no writable home.
[[ ${HOME:-/} != / ]] || export HOME=/tmp

# Hadoop refuses a user without a name, and /etc/passwd is read-only.
if ! getent passwd "$(id -u)" >/dev/null; then
  NSS_WRAPPER_PASSWD=$(mktemp)
  { cat /etc/passwd && echo "waggle:x:$(id -u):$(id -g)::$HOME:/usr/sbin/nologin"; } >"$NSS_WRAPPER_PASSWD"
  export NSS_WRAPPER_PASSWD NSS_WRAPPER_GROUP=/etc/group LD_PRELOAD=${LD_PRELOAD:+$LD_PRELOAD:}libnss_wrapper.so
fi

# A recipe's relative paths start in the working folder. Spark writes there too, so it cannot be a ConfigMap's volume.
[[ -z ${WAGGLE_FILES:-} ]] ||
  find -L "$WAGGLE_FILES" -maxdepth 1 -type f -exec cp -L -t . {} +

# Hadoop's class path for Hadoop-free Spark builds; spark-submit reads the variable itself.
[[ -z ${HADOOP_HOME:-} || -n ${SPARK_DIST_CLASSPATH:-} ]] || SPARK_DIST_CLASSPATH=$("$HADOOP_HOME/bin/hadoop" classpath)
export SPARK_DIST_CLASSPATH=${SPARK_DIST_CLASSPATH:-}

case ${1:-} in
  driver)
    shift
    exec ${init[@]+"${init[@]}"} "$SPARK_HOME/bin/spark-submit" --conf "spark.driver.bindAddress=$SPARK_DRIVER_BIND_ADDRESS" \
      --conf "spark.executorEnv.SPARK_DRIVER_POD_IP=$SPARK_DRIVER_BIND_ADDRESS" --deploy-mode client "$@"
    ;;
  executor)
    options=()
    while IFS= read -r option; do
      options+=("$option")
    done < <(env | grep '^SPARK_JAVA_OPT_' | sort -t_ -k4 -n | sed 's/[^=]*=//')
    exec ${init[@]+"${init[@]}"} "$java" ${options[@]+"${options[@]}"} "-Xms$SPARK_EXECUTOR_MEMORY" "-Xmx$SPARK_EXECUTOR_MEMORY" \
      -cp "${SPARK_CONF_DIR:-$SPARK_HOME/conf}:${HADOOP_CONF_DIR:+$HADOOP_CONF_DIR:}$SPARK_HOME/jars/*:${SPARK_CLASSPATH:-}:$SPARK_DIST_CLASSPATH" \
      org.apache.spark.scheduler.cluster.k8s.KubernetesExecutorBackend --driver-url "$SPARK_DRIVER_URL" \
      --executor-id "$SPARK_EXECUTOR_ID" --cores "$SPARK_EXECUTOR_CORES" --app-id "$SPARK_APPLICATION_ID" \
      --hostname "$SPARK_EXECUTOR_POD_IP" --resourceProfileId "$SPARK_RESOURCE_PROFILE_ID" --podName "$SPARK_EXECUTOR_POD_NAME"
    ;;
  waggle)
    shift
    exec ${init[@]+"${init[@]}"} "$SPARK_HOME/bin/spark-submit" --class org.waggle.driver.cli.Main /opt/waggle/waggle.jar "$@"
    ;;
  *) exec "$@" ;;
esac
