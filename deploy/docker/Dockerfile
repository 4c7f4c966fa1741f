# In the unpacked distribution: docker build -f deploy/docker/Dockerfile -t holdfast:0.13.0 .
FROM eclipse-temurin:25-jre-noble

WORKDIR /opt/holdfast
COPY LICENSE ./
COPY licenses licenses
COPY libexec libexec
COPY lib lib
COPY bin bin
RUN install -d -o 10001 -g 10001 /var/lib/holdfast
# The archive only speeds up starts, and its creation can fail under emulation.
RUN libexec/create-class-archive || echo "warning: the image has no class archive, so Holdfast will start more slowly" >&2

ENV PATH="/opt/holdfast/bin:$PATH" HOLDFAST_DATA=/var/lib/holdfast/data
USER 10001:10001
VOLUME /var/lib/holdfast
# Clients, peers, HTTP.
EXPOSE 4222 6222 8222
ENTRYPOINT ["holdfast"]
CMD ["server", "--config", "/etc/holdfast/holdfast.conf"]
