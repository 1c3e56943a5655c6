"""Uploads a folder with boto3, or downloads it again. Usage: up|down ENDPOINT BUCKET FOLDER"""
import pathlib
import sys
import urllib.request

import boto3
from botocore.config import Config

direction, endpoint, bucket, folder = sys.argv[1:]
s3 = boto3.client("s3", endpoint_url=endpoint, config=Config(retries={"mode": "standard", "max_attempts": 10}))
root = pathlib.Path(folder)
if direction == "up":
    for path in root.rglob("*"):
        if path.is_file():
            s3.upload_file(str(path), bucket, str(path.relative_to(root)))
else:
    for page in s3.get_paginator("list_objects_v2").paginate(Bucket=bucket, PaginationConfig={"PageSize": 20}):
        for key in (entry["Key"] for entry in page["Contents"]):
            (root / key).parent.mkdir(parents=True, exist_ok=True)
            s3.download_file(bucket, key, str(root / key))
    for attempt in range(10):
        try:
            with urllib.request.urlopen(s3.generate_presigned_url("get_object", Params={"Bucket": bucket, "Key": key})) as response:
                assert response.read() == (root / key).read_bytes()
            break
        except OSError:
            if attempt == 9:
                raise
