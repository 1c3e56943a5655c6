"""Writes keys with Valkey GLIDE, reads them with its zone affinity, and prints the values as JSON.

usage: zone_affinity.py PORT ZONE KEY...; the password is in REDIS_PASSWORD.
"""
import json
import os
import sys

from glide_sync import (
    AdvancedGlideClusterClientConfiguration,
    GlideClusterClient,
    GlideClusterClientConfiguration,
    NodeAddress,
    ReadFrom,
    ServerCredentials,
)

TIMEOUT_MS = 60_000

port, zone, *keys = sys.argv[1:]
client = GlideClusterClient.create(
    GlideClusterClientConfiguration(
        [NodeAddress("127.0.0.1", int(port))],
        credentials=ServerCredentials(os.environ["REDIS_PASSWORD"]),
        read_from=ReadFrom.AZ_AFFINITY_REPLICAS_AND_PRIMARY,
        client_az=zone,
        request_timeout=TIMEOUT_MS,
        advanced_config=AdvancedGlideClusterClientConfiguration(connection_timeout=TIMEOUT_MS),
    )
)
values = []
for key in keys:
    client.set(key, zone)
    values.append(client.get(key).decode())
client.close()
print(json.dumps(values))
