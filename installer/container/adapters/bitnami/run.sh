#!/bin/sh
# run.sh [ARGUMENT...] -- starts the server in the foreground, with the directories that Bitnami's chart mounts.
#
# The chart mounts a temporary volume for zoo.cfg, so generated passwords stay off the data volume.  The chart's
# `configuration` value is a file in the same directory.  Configuration files in /conf take precedence.
#
# Facts: templates/statefulset.yaml and scripts-configmap.yaml of bitnami/zookeeper in bitnami/charts.
home=/opt/bitnami/zookeeper
if [ -d $home/conf ] && [ "${ZOO_CONF_DIR:-/conf}" = /conf ] &&
    [ ! -e /conf/zoo.cfg ] && [ ! -e /conf/java.env ] && [ ! -e /conf/zookeeper-env.sh ]; then
    export ZOO_CONF_DIR=$home/conf
fi
if [ -d $home/logs ] && [ "${ZOO_LOG_DIR:-/logs}" = /logs ]; then
    export ZOO_LOG_DIR=$home/logs
fi
# The chart always sets this variable, so /datalog is its choice and not the image's default.
[ "${ZOO_DATA_LOG_DIR:-}" != /datalog ] || export ZOO_DATA_LOG_DIR=/datalog/
[ "${BITNAMI_DEBUG:-}" != false ] || unset BITNAMI_DEBUG # the chart always sets it
exec /docker-entrypoint.sh zkServer.sh start-foreground "$@"
