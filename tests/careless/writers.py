"""The applications, and their own record of what they have written. They share no code with the product."""

from collections import defaultdict
from contextlib import suppress

from harness.hosts.clients import Failed, encode, prefix_range


class Writers:
    """Every value that an application wants to keep is unique, so the oracle can search files for it."""

    def __init__(self, site):
        self._site, self._count = site, 0
        self.prefix, self.other_prefix = "/app/", "/users/"  # the accident happens under the first
        self.odd_keys = []
        self.history = defaultdict(list)  # key: its values, oldest first

    def _put(self, key, request):
        self._count += 1
        value = f"wanted-value-{self._count:04}"
        request("kv/put", key=encode(key), value=encode(value))
        self.history[key].append(value)

    def write(self, *keys):
        for key in keys:
            self._put(key, self._site.retry)

    def try_to_write(self, *keys):
        """The cluster may be down or full."""
        with suppress(Failed):
            for key in keys:
                self._put(key, self._site.call)

    def fill(self):
        self.write(*(f"{prefix}{name}" for prefix in (self.prefix, self.other_prefix) for name in ("alpha", "beta", "gamma", "delta")),
                   *self.odd_keys)

    def new_key(self):
        return f"{self.prefix}later{self._count}"

    def newest(self):
        return {key: values[-1] for key, values in self.history.items()}

    def keys_under_prefix(self):
        return [key for key in self.history if key.startswith(self.prefix)]

    def write_by_mistake(self, key, value="mistake"):
        self._site.call("kv/put", key=encode(key), value=encode(value))

    def delete_by_mistake(self, key=None):
        """Without a key, it deletes the prefix."""
        self._site.retry("kv/deleterange", **({"key": encode(key)} if key else prefix_range(self.prefix)))
