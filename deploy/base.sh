#!/usr/bin/env bash
# Builds a base image for deploy/Dockerfile without a registry: Debian 12 without a compiler, Java 17 (headless), Python, tini,
# and the Spark in PyPI's pyspark. Needs root, mmdebstrap, pip and docker.
#   deploy/base.sh IMAGE        then: docker build -f deploy/Dockerfile --build-arg BASE=IMAGE -t waggle:local .
#
#   SPARK_VERSION    the version of pyspark: 3.5.x, or 4.0.x to 4.3.x (default: 4.1.1)
#   SPARK_HOME       use this Spark distribution instead
set -euo pipefail

image=${1:?Missing value: the name of the image (deploy/base.sh spark-base:4.1.1)}
version=${SPARK_VERSION:-4.1.1}
folder=$(mktemp -d "${TMPDIR:-/tmp}/waggle-base.XXXXXX")
trap 'rm -rf "$folder"' EXIT

if [[ -z ${SPARK_HOME:-} ]]; then
  pip download -q "pyspark==$version" --no-deps --no-binary :all: -d "$folder"
  mkdir -p "$folder/spark/python"
  tar xzf "$folder/pyspark-$version.tar.gz" -C "$folder/spark" --strip-components=2 "pyspark-$version/deps"
  tar xzf "$folder/pyspark-$version.tar.gz" -C "$folder/spark/python" --strip-components=1 "pyspark-$version/lib"
  rm "$folder/pyspark-$version.tar.gz"
  SPARK_HOME=$folder/spark
fi

# Omit documentation and translations, except for a folder that the Java package requires.
mmdebstrap --variant=essential --include=openjdk-17-jre-headless,tini,python3-pip,libnss-wrapper,libseccomp2 \
  --essential-hook='mkdir -p "$1/usr/share/man/man1"' \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
  bookworm "$folder/root.tar"

mkdir -p "$folder/context/spark/"{conf,python}
cp -a "$SPARK_HOME/jars" "$SPARK_HOME/bin" "$folder/context/spark/"
[[ ! -d $SPARK_HOME/python/lib ]] || cp -a "$SPARK_HOME/python/lib" "$folder/context/spark/python/"
mv "$folder/root.tar" "$folder/context/"
cat >"$folder/context/Dockerfile" <<'DOCKERFILE'
FROM scratch
ADD root.tar /
COPY spark/ /opt/spark/
ENV SPARK_HOME=/opt/spark PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
DOCKERFILE
docker build -q -t "$image" "$folder/context"
