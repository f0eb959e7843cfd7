# The recording writer, for `npm test -- --existing` and `npm run demo -- --existing` on a cluster that can't take a local image.
#   docker buildx build --platform linux/amd64,linux/arm64 -t registry.example.com/etcd-writer:0.6.0 --push tools/writer
FROM --platform=$BUILDPLATFORM docker.io/library/golang:1.27 AS build
ARG TARGETARCH
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY *.go ./
COPY history history
RUN CGO_ENABLED=0 GOARCH=$TARGETARCH go build -trimpath -ldflags="-s -w" -o /writer .

FROM gcr.io/distroless/static-debian12:nonroot
COPY --from=build /writer /usr/local/bin/writer
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/writer"]
