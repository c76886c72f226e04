# docker build -t etcd-monitor .                                              # the program and its libraries, without a shell
# docker build -t etcd-monitor:0.12.0-debian --build-arg FLAVOR=debian .       # on Debian, with a shell for the channel `exec`
ARG BASE=docker.io/library/debian:12-slim
ARG FLAVOR=minimal

FROM $BASE AS compile
WORKDIR /src
COPY scripts/install-deps.sh scripts/
RUN scripts/install-deps.sh --build \
    && apt-get install -y --no-install-recommends age ca-certificates tzdata
COPY . .
RUN cmake --preset release -DETCDMON_TESTS=OFF \
    && cmake --build --preset release --target runtime_packages \
    && scripts/package/image-root.sh build/release /image

FROM scratch AS minimal
COPY --from=compile /image /

FROM $BASE AS debian
COPY --from=compile /src/build/release/runtime-packages /tmp/
RUN apt-get update \
    && xargs apt-get install -y --no-install-recommends age ca-certificates tzdata </tmp/runtime-packages \
    && rm -rf /var/lib/apt/lists/* /tmp/runtime-packages \
    && chmod 755 /root \
    && install -d -o 65532 -g 0 -m 775 /var/lib/etcd-monitor
COPY --from=compile /image/usr/local/bin /usr/local/bin
COPY --from=compile /image/usr/share/doc/etcd-monitor /usr/share/doc/etcd-monitor

# podman 4 does not find the stage by the default value of FLAVOR.
FROM ${FLAVOR:-minimal}
LABEL org.opencontainers.image.title=etcd-monitor \
      org.opencontainers.image.description="Watches etcd clusters from outside" \
      org.opencontainers.image.version=0.12.0 \
      org.opencontainers.image.licenses=Apache-2.0
ENV PATH=/usr/local/bin:/usr/bin:/bin \
    STATE_DIRECTORY=/var/lib/etcd-monitor
# config.yaml is read from here.
WORKDIR /root
USER 65532:65532
EXPOSE 8080
# `health` waits 10 s for the answer, then prints the reason.
HEALTHCHECK --start-period=10s --timeout=15s CMD ["etcd-monitor", "health", "--pid=1"]
ENTRYPOINT ["etcd-monitor"]
