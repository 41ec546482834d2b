# Dockerfile -- builds the image from the source: docker build -f installer/container/Dockerfile -t paddock .
#
# build.sh makes the same image without a container engine, and takes its settings from the last stage.
FROM debian:12 AS build
COPY . /source
WORKDIR /source
RUN unix/setup-debian.sh build
RUN installer/container/root.sh "$(installer/archive/build.sh)" /image

FROM scratch
COPY --from=build /image/ /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/paddock/bin
ENV ZOOCFGDIR=/conf ZOO_CONF_DIR=/conf ZOO_DATA_DIR=/data ZOO_DATA_LOG_DIR=/datalog ZOO_LOG_DIR=/logs
LABEL org.opencontainers.image.title=Paddock
WORKDIR /opt/paddock
VOLUME /data /datalog /logs
EXPOSE 2181/tcp 2888/tcp 3888/tcp 8080/tcp
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["zkServer.sh", "start-foreground"]
