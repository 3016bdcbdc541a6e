# Traefik's static configuration for GAIA's client port. The route and the peers are in gaia.yml.
# Copy both files to /etc/traefik/. See docs/operators/load-balancers.md.
global:
  checkNewVersion: false
  sendAnonymousUsage: false
entryPoints:
  gaia:
    address: ":50050"
    transport:
      respondingTimeouts:
        # The request of the SDK's stream never ends. The default would cut it every 60 s.
        readTimeout: 0s
providers:
  file:
    filename: /etc/traefik/gaia.yml
