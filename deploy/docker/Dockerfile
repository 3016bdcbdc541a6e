# One image for peers, web pages and commands:  docker build -f deploy/docker/Dockerfile -t gaia .
FROM python:3.15-slim AS build
WORKDIR /src
COPY pyproject.toml README.md LICENSE ./
COPY deploy deploy
COPY protos protos
COPY generated generated
COPY gaia_grpc gaia_grpc
# Further extras, such as traces,nats. Their libraries come in the newest versions that fit.
ARG EXTRAS=""
# The versions of all other libraries are fixed, each with its hash.
RUN python -m venv /opt/gaia \
    && /opt/gaia/bin/pip install --no-cache-dir --require-hashes -r deploy/requirements.txt \
    && /opt/gaia/bin/pip install --no-cache-dir --no-deps . \
    && if [ -n "$EXTRAS" ]; then /opt/gaia/bin/pip install --no-cache-dir ".[$EXTRAS]"; fi \
    && /opt/gaia/bin/pip check \
    && /opt/gaia/bin/pip uninstall --yes pip

FROM python:3.15-slim
COPY --from=build /opt/gaia /opt/gaia
RUN useradd --uid 10001 --home-dir /var/lib/gaia --create-home gaia
ENV PATH=/opt/gaia/bin:$PATH \
    GAIA_PREVIOUS_PYTHON=3.15 \
    PYTHONUNBUFFERED=1 \
    GAIA_DATA_DIR=/var/lib/gaia/data
USER 10001
WORKDIR /var/lib/gaia
VOLUME /var/lib/gaia
EXPOSE 50051 50151 8080 9464
ENTRYPOINT ["gaia"]
CMD ["serve"]
