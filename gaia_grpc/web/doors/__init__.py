"""The doors of `gaia web`: how apps without gRPC get in. They use only the SDK and store nothing.

routes.py        which path leads to which door, with which headers; CORS
exchange.py      one request and its answer: the limits of a body, errors as JSON
refusals.py      code, HTTP status and details of each error

entrance.py      what all doors share: who calls, and publishing that caller's metrics
passes.py        seals and opens passes
permits.py       the calls, fields and ages that a pass may use
holds.py         whether the device of a pass from a code still has its name
holders.py       the limits of each holder of a pass
pacing.py        when browsers send metrics, and when answers go to the peers
lane.py          the slow lane, in which holders who send much take turns
pass_metrics.py  the batches of a pass: their sources, ages and work; sends many in parts
arrivals.py      counts by app what arrived, and why not

gateway.py       /api/: every public RPC, by Connect and gRPC-Web
codecs.py        its messages as JSON and binary
grpc_web.py      the text form of gRPC-Web, and its refusals
issuing.py       /passes
script.py        /sdk/v1/: the files of the JavaScript SDK
xapi.py          /xapi/: the requests of xAPI
statements.py    its statements as batches of metrics

A call from a browser:

1. `routes.py` chooses the door: `gateway.py` for `/api/`, or `xapi.py`.
2. `entrance.py` identifies the caller. It decodes a pass (`passes.py`), and applies the limits of
   its holder (`holders.py`). `permits.py` lists the calls, fields and ages that a pass may use.
3. The door calls a peer through the SDK, with the caller's token. Metrics of many browsers share
   the stream of small calls, and then take the same path as any metric.

An LMS's registration is in the cluster (`state/access/lms.py`); `web/signin/platforms.py` reads it
at most every 2 s.
"""
