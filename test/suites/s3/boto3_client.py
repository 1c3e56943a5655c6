"""Uploads a folder with boto3, or downloads it again. Usage: up|down ENDPOINT BUCKET FOLDER"""
import pathlib
import sys

import boto3
import urllib3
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
    # Sends a presigned form and reads the object back with a presigned URL. Neither goes through boto3, so they need their own retries.
    content = (root / key).read_bytes()
    form = s3.generate_presigned_post(bucket, "forms/${filename}")
    url = s3.generate_presigned_url("get_object", Params={"Bucket": bucket, "Key": "forms/a.bin"})
    retries = urllib3.Retry(total=10, allowed_methods=None, status_forcelist=[503], backoff_factor=0.2)
    assert urllib3.request("POST", form["url"], fields={**form["fields"], "file": ("a.bin", content)}, retries=retries).status == 204
    assert urllib3.request("GET", url, retries=retries).data == content
