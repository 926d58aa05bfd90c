# An image with the master and the command line. Build it in the unpacked tarball:
#   docker build -f examples/container/Dockerfile -t cadastre:0.6.0 .
# It runs under any user id, and writes only to /var/lib/cadastre, /var/log/cadastre and /tmp.
FROM eclipse-temurin:25-jre

# The chart's first format calls the Kubernetes API.
RUN command -v curl || { apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*; }

COPY bin /opt/cadastre/bin
COPY conf /opt/cadastre/conf
COPY lib /opt/cadastre/lib
COPY LICENSE NOTICE README THIRD-PARTY-LICENSES /opt/cadastre/

# The user needs a name because the Hadoop client looks it up. Group 0 has write access because some platforms, such as
# OpenShift, run containers with an arbitrary user id in that group.
RUN useradd --uid 10001 --gid 0 --no-create-home --no-log-init --home-dir /nonexistent --shell /usr/sbin/nologin cadastre \
 && ln -s /opt/cadastre/bin/cadastre /usr/local/bin/cadastre \
 && mkdir -p /etc/cadastre /var/lib/cadastre /var/log/cadastre \
 && chown 10001:0 /var/lib/cadastre /var/log/cadastre \
 && chmod 770 /var/lib/cadastre /var/log/cadastre

# Class archives shorten the start of masters and commands, and the image's user cannot write them. The commands' archive gets its classes
# from one command against a temporary cluster with TLS.
RUN export CADASTRE_LOCAL_DIR=/tmp/cluster \
 && cadastre master prepare \
 && cadastre local start --masters 1 --secure --timeout 5m \
 && cadastre fs ls / --timeout 5m \
 && cadastre local stop \
 && rm -rf /tmp/* /root/.cadastre

ENV LC_ALL=C.UTF-8 \
    CADASTRE_CONF=/etc/cadastre/cadastre-site.properties \
    CADASTRE_LOGS_DIR=/var/log/cadastre

USER 10001:0
ENTRYPOINT ["/opt/cadastre/bin/cadastre"]
CMD ["master", "start"]
