"""Each process of `make race` loads this at its start.

In debug mode asyncio warns of each step that takes 0.1 s. That depends on the machine, and tests
would find the warning in the output of their processes.
"""

import logging

logging.getLogger("asyncio").addFilter(lambda record: not str(record.msg).startswith("Executing "))
