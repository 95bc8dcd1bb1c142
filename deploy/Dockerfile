# One image for driver and executors: Spark, Java, Python, the application jar, libtorch, DuckDB; user 185, root file system read-only at run time.
#   mvn -B -ntp -Pimage -DskipTests package && docker build -f deploy/Dockerfile -t waggle:local .
# Run Maven on the image's CPU architecture and with g++, or the jar lacks the CPU kernels; doctor, below, then warns.
# To add packages for Python rewards: --build-arg PIP_PACKAGES='numpy math-verify==0.8.0'.
# For Spark 3.5: docs/deploy/platforms.md. For GPUs: deploy/README.md.
# To build a base image without a JDK or without a registry: deploy/base.sh.
ARG BASE=apache/spark:4.1.1-scala2.13-java17-python3-ubuntu

FROM ${BASE} AS made
ARG TARGET=application/target
ARG NATIVES=${TARGET}/native/cpu
USER root
ENV PYTORCH_LIBRARY_PATH=/opt/waggle/libtorch DJL_CACHE_DIR=/opt/waggle/djl LC_ALL=C.UTF-8 \
    LOG4J_CONFIGURATION_FILE=/opt/waggle/log4j2.properties
COPY ${NATIVES}/ /opt/waggle/libtorch/
# Matches only waggle.jar or waggle-spark3.5.jar, since the folder may hold jars of other builds.
COPY ${TARGET}/waggle?[js]* /opt/waggle/waggle.jar
COPY ${TARGET}/native/duckdb_jdbc-*.jar /opt/duckdb_jdbc.jar
COPY recipes/ /opt/waggle/recipes/
# Not in Spark's conf folder, which Spark mounts over in every pod.
COPY driver/src/main/resources/log4j2-waggle.properties /opt/waggle/log4j2.properties
COPY deploy/gpus.sh deploy/entrypoint.sh deploy/decom.sh /opt/waggle/
# Run a session at build time: DJL then unpacks nothing at run time, and the build fails if libtorch cannot load.
RUN cd /tmp && SPARK_LOCAL_IP=127.0.0.1 /opt/spark/bin/spark-submit --master 'local[1]' --conf spark.ui.enabled=false \
      --class org.waggle.driver.cli.Main /opt/waggle/waggle.jar doctor /opt/waggle/recipes/arithmetic-grpo.yaml --run /tmp/runs/try && \
    chmod -R a+rX,go-w /opt/waggle /opt/duckdb_jdbc.jar && chmod a+x /opt/waggle/*.sh

# A separate stage, because a layer that only changed libtorch's permissions would store a second copy.
FROM ${BASE}
USER root
ENV SPARK_HOME=/opt/spark \
    PYTORCH_LIBRARY_PATH=/opt/waggle/libtorch \
    DJL_CACHE_DIR=/opt/waggle/djl \
    GLIBC_TUNABLES=glibc.malloc.hugetlb=1 \
    LOG4J_CONFIGURATION_FILE=/opt/waggle/log4j2.properties \
    LC_ALL=C.UTF-8
# Python runs rewards and downloads Hub models. With nss_wrapper, entrypoint.sh gives an arbitrary UID a name.
RUN missing=; \
    python3 -m pip --version >/dev/null 2>&1 || missing=python3-pip; \
    ldconfig -p | grep -q libnss_wrapper || missing="$missing libnss-wrapper"; \
    if [ -n "$missing" ] && command -v apt-get; then \
      apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $missing && rm -rf /var/lib/apt/lists/*; \
    elif ! python3 -m pip --version; then \
      echo 'Invalid BASE: it has neither pip nor apt-get (add Python 3.10 or later with pip, or rebuild it with deploy/base.sh)' >&2; exit 1; \
    fi
ARG PIP_PACKAGES=
# No virtual environment, which could hide the base image's packages. The .pth file makes Spark's own PySpark importable.
RUN set -f && PIP_BREAK_SYSTEM_PACKAGES=1 python3 -m pip install --no-cache-dir 'huggingface_hub>=0.34' $PIP_PACKAGES && \
    find /opt/spark/ -path '*/python/lib/*.zip' >"$(python3 -c 'import site; print(site.getsitepackages()[0])')/spark.pth"
COPY --from=made /opt/waggle /opt/waggle
COPY --from=made /opt/duckdb_jdbc.jar /opt/spark/jars/
# Hadoop rejects a user without a name, which Java looks up in the system.
# Spark expects decom.sh at this path, and its own version needs programs that a small base image lacks.
RUN mkdir -p /opt/spark/work-dir && chown 185:0 /opt/spark/work-dir && chmod g+w /opt/spark/work-dir && \
    ln -sf /opt/waggle/decom.sh /opt/decom.sh && \
    { getent passwd 185 || echo 'spark:x:185:0:spark:/opt/spark/work-dir:/usr/sbin/nologin' >>/etc/passwd; }
USER 185
WORKDIR /opt/spark/work-dir
ENTRYPOINT ["/opt/waggle/entrypoint.sh"]
