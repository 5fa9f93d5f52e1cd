# The Linux in which gm builds the images on macOS and Windows.
ARG BASE=debian:13
FROM $BASE
RUN apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -qqy --no-install-recommends \
      ca-certificates curl maven openjdk-25-jdk-headless >/dev/null
ENV LANG=C.UTF-8
COPY entrypoint /entrypoint
WORKDIR /root/checkout
ENTRYPOINT ["bash", "/entrypoint"]
